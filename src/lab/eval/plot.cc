#include "lab/eval/plot.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdio>
#include <string_view>

#include "base/result.h"
#include "base/text.h"

namespace murmur::eval {
namespace {

// In pixels.
constexpr double kLeft = 330;
constexpr double kRight = 870;
constexpr double kTop = 50;
constexpr double kRowHeight = 24;
constexpr double kLegendHeight = 70;

struct LineStyle {
  std::string_view colour;
  std::string_view dashes;
};
constexpr std::array<LineStyle, 3> kLineStyles{
    {{"#111827", "none"}, {"#15803d", "8 4"}, {"#c2410c", "2 4"}}};

std::string one_decimal(double number) {
  char text[32];
  std::snprintf(text, sizeof text, "%.1f", number);
  return text;
}

/// Replaces the characters that XML does not allow, not even as references.
std::string xml_characters(std::string_view text) {
  std::string allowed = printable(text);
  for (const std::string_view banned : {"\xEF\xBF\xBE", "\xEF\xBF\xBF"}) {
    for (std::size_t at = 0; (at = allowed.find(banned, at)) != std::string::npos;) {
      allowed.replace(at, banned.size(), "?");
    }
  }
  return allowed;
}

std::string escaped(std::string_view text) {
  std::string safe;
  for (const char c : xml_characters(text)) {
    switch (c) {
      case '&': safe += "&amp;"; break;
      case '<': safe += "&lt;"; break;
      case '>': safe += "&gt;"; break;
      default: safe += c;
    }
  }
  return safe;
}

std::string text_element(double x, double y, std::string_view anchor, std::string_view text) {
  return "<text x=\"" + one_decimal(x) + "\" y=\"" + one_decimal(y) + "\" text-anchor=\"" +
         std::string(anchor) + "\">" + escaped(text) + "</text>\n";
}

std::string line_element(double x1, double y1, double x2, double y2, std::string_view colour,
                         std::string_view dashes = "none") {
  return "<line x1=\"" + one_decimal(x1) + "\" y1=\"" + one_decimal(y1) + "\" x2=\"" +
         one_decimal(x2) + "\" y2=\"" + one_decimal(y2) + "\" stroke=\"" + std::string(colour) +
         "\" stroke-dasharray=\"" + std::string(dashes) + "\"/>\n";
}

/// The horizontal axis, in tenths.
class Axis {
 public:
  explicit Axis(const Plot& plot) {
    double low = 1;
    double high = 0;
    for (const Plot::Row& row : plot.rows) {
      low = std::min(low, row.share.low);
      high = std::max(high, row.share.high);
    }
    for (const Plot::Line& line : plot.lines) {
      low = std::min(low, line.share);
      high = std::max(high, line.share);
    }
    first_ = std::clamp(static_cast<int>(std::floor(low * 10)), 0, 9);
    last_ = std::clamp(static_cast<int>(std::ceil(high * 10)), first_ + 1, 10);
  }

  [[nodiscard]] double x(double share) const {
    return kLeft + (kRight - kLeft) * (share * 10 - first_) / (last_ - first_);
  }
  [[nodiscard]] std::string grid(double bottom) const {
    std::string elements;
    for (int tenth = first_; tenth <= last_; ++tenth) {
      const double at = x(tenth / 10.0);
      elements += line_element(at, kTop, at, bottom, "#d1d5db");
      elements += text_element(at, bottom + 18, "middle", std::to_string(tenth * 10) + "%");
    }
    return elements;
  }

 private:
  int first_;
  int last_;
};

std::string row_elements(const Plot::Row& row, const Axis& axis, double y) {
  const std::string colour = row.pale ? "#9ca3af" : "#2563eb";
  return text_element(kLeft - 12, y + 4, "end", row.label) +
         line_element(axis.x(row.share.low), y, axis.x(row.share.high), y, colour) +
         "<circle cx=\"" + one_decimal(axis.x(row.share.mean)) + "\" cy=\"" + one_decimal(y) +
         "\" r=\"4\" fill=\"" + colour + "\"/>\n";
}

}  // namespace

std::string to_svg(const Plot& plot) {
  MURMUR_ASSERT(plot.lines.size() <= kLineStyles.size());
  const Axis axis(plot);
  const double bottom = kTop + kRowHeight * static_cast<double>(plot.rows.size());
  const std::string size = "width=\"900\" height=\"" + one_decimal(bottom + kLegendHeight) + "\"";
  std::string svg = "<svg xmlns=\"http://www.w3.org/2000/svg\" " + size +
                    " font-family=\"sans-serif\" font-size=\"12\">\n"
                    "<rect " +
                    size + " fill=\"#ffffff\"/>\n" + text_element(20, 25, "start", plot.title) +
                    axis.grid(bottom);
  for (std::size_t i = 0; i < plot.lines.size(); ++i) {
    const Plot::Line& line = plot.lines[i];
    const auto [colour, dashes] = kLineStyles[i];
    const double at = axis.x(line.share);
    const double legend = 20 + 290 * static_cast<double>(i);
    svg += line_element(at, kTop, at, bottom, colour, dashes) +
           line_element(legend, bottom + 45, legend + 30, bottom + 45, colour, dashes) +
           text_element(legend + 38, bottom + 49, "start",
                        line.label + " " + one_decimal(100 * line.share) + "%");
  }
  double y = kTop + kRowHeight / 2;
  for (const Plot::Row& row : plot.rows) {
    svg += row_elements(row, axis, y);
    y += kRowHeight;
  }
  return svg + "</svg>\n";
}

Plot plot_of(const Summary& summary) {
  MURMUR_ASSERT(summary.best_member);
  Plot plot{"Right answers to " + std::to_string(summary.graded) +
            " questions, with 95% intervals"};
  for (const MemberSummary& member : summary.members) {
    plot.rows.push_back({member.node + ": " + member.model + " alone", *member.accuracy, true});
  }
  for (const SettingSummary& setting : summary.settings) {
    const std::string asked = setting.asked.empty() ? "" : ", " + setting.asked + " asked";
    plot.rows.push_back({to_string(setting.setting) + asked, *setting.accuracy});
  }
  plot.lines = {{"best member", summary.members[*summary.best_member].accuracy->mean},
                {"any of them right", summary.any_right.accuracy->mean},
                {"plain vote", summary.plain_vote.accuracy->mean}};
  return plot;
}

}  // namespace murmur::eval
