#include "answers/reading/table/read/cells.h"

#include <gtest/gtest.h>

namespace murmur::table {
namespace {

std::string number_read(std::string_view cell, char mark) {
  const std::optional<Amount> amount = amount_in(cell, mark);
  return amount ? plain_number(amount->value, amount->decimals) : "unread";
}

std::string day_read(std::string_view cell, bool is_day_first = true) {
  const std::optional<Date> date = date_in(cell, is_day_first);
  return date ? iso_date(*date) : "unread";
}

TEST(TableCells, ReadsNumbersAsPeopleWriteThem) {
  for (const char* cell : {"$1,234.50", "1234.5", "1 234.50", "1'234.50", "EUR 1,234.50",
                           "1234.50元", "１，２３４．５"}) {
    EXPECT_EQ(number_read(cell, '.'), "1234.5") << cell;
  }
  for (const char* cell : {"-12", "−12", "(12)", "12-", "-$12", "$-12"}) {
    EXPECT_EQ(number_read(cell, '.'), "-12") << cell;
  }
  EXPECT_EQ(number_read("1.234,50 €", ','), "1234.5");
  EXPECT_EQ(number_read("12,- €", ','), "12");
  EXPECT_EQ(number_read("12,34,567", '.'), "1234567");
  EXPECT_EQ(number_read(".5", '.'), "0.5");
}

TEST(TableCells, ReadsNoNumberThatItWouldHaveToGuess) {
  for (const char* cell : {"1,5", "1.234,50", "A17", "10-20", "3 of 4", "1e5", "n/a", "", "0,123",
                           "1234567890123456", "about 7"}) {
    EXPECT_EQ(number_read(cell, '.'), "unread") << cell;
  }
}

TEST(TableCells, ReadsDatesAsPeopleWriteThem) {
  for (const char* cell :
       {"2024-03-05", "5.3.2024", "05/03/24", "5 Mar 2024", "March 5th, 2024", "5. März 2024",
        "2024年3月5日", "２０２４／３／５", "2024-03-05T10:30:00", "5 de marzo de 2024"}) {
    EXPECT_EQ(day_read(cell), "2024-03-05") << cell;
  }
  EXPECT_EQ(day_read("05/03/2024", false), "2024-05-03");
  EXPECT_EQ(day_read("3 Jan"), "01-03");
  EXPECT_EQ(day_read("March 2024"), "2024-03");
  for (const char* cell : {"31.4.2024", "2024.5", "1.234.567", "12", "Room 3"}) {
    EXPECT_EQ(day_read(cell), "unread") << cell;
  }
}

}  // namespace
}  // namespace murmur::table
