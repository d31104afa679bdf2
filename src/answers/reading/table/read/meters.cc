// Finds the columns that have a meter's readings.
#include <algorithm>
#include <chrono>
#include <cmath>

#include "answers/reading/table/read/steps.h"

namespace murmur::table {
namespace {

/// Returns the steps of the meters that `names` tells apart, or none if they may rise by chance.
/// Five values are in order in one table of 120. Four are enough if they rise by little.
Meter steps_of(const Column& reading, const Column* names, std::span<const std::uint32_t> rows) {
  Meter meter{.previous = std::vector(reading.cells.size(), Meter::kFirst), .falls = {}};
  std::map<std::uint32_t, std::uint32_t> last;  // the newest row of each meter
  std::ptrdiff_t rises = 0;
  for (const std::uint32_t row : rows) {
    const auto [it, is_first] = last.try_emplace(names == nullptr ? 0 : names->cells[row], row);
    if (is_first) { continue; }
    const bool was_slip = !meter.falls.empty() && meter.falls.back() == it->second &&
                          reading.value(row) >= reading.value(meter.previous[it->second]);
    if (was_slip) { it->second = meter.previous[it->second]; }
    const double step = reading.value(row) - reading.value(it->second);
    meter.previous[row] = std::exchange(it->second, row);
    rises += step > 0 ? 1 : 0;
    meter.total += std::max(step, 0.0);
    if (step < 0) { meter.falls.push_back(row); }
    if (std::ssize(meter.falls) > (rises / 2) + 2) { return {}; }
  }
  std::ptrdiff_t needed = (2 * std::ssize(last)) + (meter.total < reading.value(rows[0]) ? 1 : 2);
  for (const std::uint32_t row : meter.falls) {  // a new meter falls far
    const double before = reading.value(meter.previous[row]);
    if (before - reading.value(row) > 4 * meter.total) { continue; }
    needed += 20 * reading.value(row) < before && meter.falls.size() == 1 ? 1 : 4;
  }
  return rises >= needed && 2 * rises >= std::ssize(rows) ? meter : Meter();
}

/// Tells meters apart by a column only if that explains a fall or a leap.
Meter meter_in(const Column& reading, const Column& time, const Sheet& sheet) {
  std::vector<std::uint32_t> rows;
  for (std::uint32_t row = 0; row < sheet.rows.size(); ++row) {
    if (reading.value(row) < 0) { return {}; }
    if (!std::isnan(reading.value(row) + time.value(row)) && !sheet.rows[row].is_copy) {
      rows.push_back(row);
    }
  }
  if (reading.texts.size() < 5 || rows.empty() || time.value(rows[0]) == time.value(rows.back())) {
    return {};
  }
  if (time.value(rows[0]) > time.value(rows.back())) { std::ranges::reverse(rows); }
  const auto time_at = [&](std::uint32_t row) { return time.value(row); };
  if (!std::ranges::is_sorted(rows, {}, time_at)) { std::ranges::stable_sort(rows, {}, time_at); }
  Meter best = steps_of(reading, nullptr, rows);
  for (const Column& names : sheet.columns) {
    if (!names.sql.starts_with('"') || &names == &time || !names.repeats()) { continue; }
    if (names.texts.size() < 3 || names.texts.size() > 4 * kFewValues) { continue; }
    Meter each = steps_of(reading, &names, rows);
    const bool explains = each.falls.size() < best.falls.size() || 2 * each.total < best.total;
    if (each.total > 0 && (explains || best.total == 0)) { best = std::move(each); }
  }
  return best;
}

/// A month without a day counts as its end.
double middle_of(Date first, Date last) {
  namespace chrono = std::chrono;
  if (first == last || first % 100 == 0 || last % 100 == 0) { return last; }
  const auto day_of = [](Date it) {
    return chrono::sys_days(chrono::year(static_cast<int>(it / 10000)) /
                            chrono::month(it / 100 % 100) / chrono::day(it % 100));
  };
  const chrono::year_month_day it(day_of(first) + ((day_of(last) - day_of(first)) / 2));
  return (10000.0 * static_cast<int>(it.year())) + (100 * static_cast<unsigned>(it.month())) +
         static_cast<unsigned>(it.day());
}

}  // namespace

void add_meters(Sheet& sheet, std::size_t time) {
  for (std::size_t i = 0; sheet.columns[i].origin == i; ++i) {
    const Column& reading = sheet.columns[i];
    if (reading.kind != Column::Kind::Number || is_money(reading.style) || reading.use) {
      continue;
    }
    const Column& dates = sheet.columns[time];
    Meter meter = meter_in(reading, dates, sheet);
    if (meter.previous.empty()) { continue; }
    Column use = reading;
    use.name = say("table_use", reading.name);
    use.sql = "\"increase of " + reading.sql.substr(1);
    std::ranges::fill(use.cells, 0U);
    Column periods = dates;
    std::string period;
    for (std::uint32_t row = 0; row < meter.previous.size(); ++row) {
      const std::uint32_t before = meter.previous[row];
      if (before == Meter::kFirst) { continue; }
      use.set(row, std::max(reading.value(row) - reading.value(before), 0.0), "");
      periods.set(
          row,
          middle_of(static_cast<Date>(dates.value(before)), static_cast<Date>(dates.value(row))),
          period.assign(dates.text(before)).append(" – ").append(dates.text(row)));
    }
    meter.time = time;
    sheet.columns[i].use = meter.use = sheet.columns.size();
    use.meter = std::make_shared<const Meter>(std::move(meter));
    sheet.columns.push_back(std::move(use));
    if (periods.kind != Column::Kind::Day) { continue; }
    sheet.columns.push_back(std::move(periods));
    add_parts_of_date(sheet, sheet.columns.size() - 1);
  }
}

}  // namespace murmur::table
