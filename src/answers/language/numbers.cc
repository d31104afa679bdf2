#include "answers/language/numbers.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "base/numbers.h"

namespace murmur::document {
namespace {

constexpr std::string_view kFigureDigits = "0123456789";

std::size_t digits_at(std::string_view text, std::size_t at) {
  return std::min(text.find_first_not_of(kFigureDigits, at), text.size()) - at;
}

/// Requires a text that begins with three digits. In "3 100-Euro-Scheine" they are a new number.
bool space_groups(std::string_view behind, Spaces spaces) {
  return behind.substr(3, 1).find_first_of("/-") != 0 &&
         (spaces == Spaces::Always || (spaces == Spaces::BeforeZeros && behind.starts_with("000")));
}

}  // namespace

std::size_t figure_size(std::string_view text, Spaces spaces) {
  constexpr auto kJoints = std::to_array<std::string_view>(
      {".", ",", "{,}", "{.}", ",\\!", " ", "\u00A0", "\u202F", "\\,", "\\ ", "'", "’"});
  std::size_t size = digits_at(text, 0);
  for (bool may_group = size <= 3, goes_on = size > 0; std::exchange(goes_on, false);) {
    for (const std::string_view joint : kJoints) {
      if (!text.substr(size).starts_with(joint)) { continue; }
      const std::size_t digits = digits_at(text, size + joint.size());
      const bool is_mark = joint.find_first_of(".,{") == 0;
      if (is_mark ? digits == 0 : digits != 3 || !may_group) { continue; }
      if (joint == " " && !space_groups(text.substr(size + 1), spaces)) { continue; }
      size += joint.size() + digits;
      may_group = may_group && !is_mark;
      goes_on = true;
    }
  }
  return size;
}

std::vector<std::string_view> figures_in(std::string_view text, Spaces spaces) {
  std::vector<std::string_view> figures;
  for (std::size_t at = 0; (at = text.find_first_of(kFigureDigits, at)) != text.npos;) {
    at += figures.emplace_back(text.substr(at, figure_size(text.substr(at), spaces))).size();
  }
  return figures;
}

std::string Figure::with(double other, int other_decimals) const {
  // The factor rounds a half up even if its double is a little below it.
  std::string digits =
      std::to_string(std::llround(std::abs(other) * std::pow(10, other_decimals) * (1 + 1e-15)));
  const auto places = static_cast<std::size_t>(other_decimals);
  digits.insert(0, places + 1 - std::min(digits.size(), places + 1), '0');
  std::size_t at = digits.size() - places;
  if (places > 0) { digits.insert(at, point); }
  for (std::size_t group = 3; at > group; group = has_lakhs ? 2 : 3) {
    digits.insert(at -= group, grouping);
  }
  return digits;
}

std::optional<Figure> read_figure(std::string_view figure, char mark) {
  if (figure.empty() || figure_size(figure) < figure.size()) { return std::nullopt; }
  Figure read{.plain = std::string(figure.substr(0, digits_at(figure, 0))), .point = {mark}};
  const bool may_group = read.plain.size() <= 3 && figure[0] != '0';
  for (std::size_t at = read.plain.size(); at < figure.size();) {
    const std::string_view joint = figure.substr(at, figure.find_first_of(kFigureDigits, at) - at);
    const std::size_t count = digits_at(figure, at += joint.size());
    const bool is_point = joint[0] != '\\' && joint.find(mark) != joint.npos;
    const bool is_lakh = joint == "," && count == 2 && (read.plain.size() <= 2 || read.has_lakhs) &&
                         figure.substr(at + count).starts_with(',');
    const bool is_group =
        may_group && (count == 3 || is_lakh) && (read.grouping.empty() || read.grouping == joint);
    if (read.decimals > 0 || (!is_point && !is_group)) { return std::nullopt; }
    read.has_lakhs = read.has_lakhs || is_lakh;
    (is_point ? read.point : read.grouping) = joint;
    read.decimals = is_point ? static_cast<int>(count) : 0;
    read.plain.append(is_point ? "." : "").append(figure.substr(at, count));
    at += count;
  }
  read.value = number_or(read.plain, 0.0);
  return read;
}

std::optional<Figure> figure_preferring(std::string_view figure, char mark) {
  const std::optional<Figure> read = read_figure(figure, mark);
  return read ? read : read_figure(figure, mark == '.' ? ',' : '.');
}

std::string shortest_decimal(std::string plain) {
  if (plain.find('.') != plain.npos) { plain.resize(plain.find_last_not_of('0') + 1); }
  if (plain.ends_with('.')) { plain.pop_back(); }
  plain.erase(0, plain.find_first_not_of('0'));
  return plain.empty() || plain[0] == '.' ? '0' + plain : plain;
}

}  // namespace murmur::document
