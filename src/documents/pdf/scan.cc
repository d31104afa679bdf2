#include "documents/pdf/scan.h"

#include <unicode/uchar.h>
#include <unicode/unistr.h>
#include <algorithm>
#include <array>
#include <cmath>
#include <span>
#include <utility>

#include "answers/language/language.h"
#include "answers/language/sentences.h"
#include "answers/language/words.h"
#include "base/numbers.h"
#include "base/text.h"
#include "documents/extract.h"
#include "documents/pdf/photo.h"
#include "documents/program.h"
#include "documents/text/characters.h"
#include "documents/text/grid.h"

namespace murmur::extract {
namespace {

// Tesseract's confidence is a percentage. Clean print has over 90.
constexpr float kSureWord = 70;
/// The mean of a page. Below the first, it may be turned or in another script; below the second,
/// its words are noise.
constexpr float kSurePage = 70;
constexpr float kNoisePage = 45;
constexpr std::size_t kWordsBytesMax = 4U << 20U;

/// A row of Tesseract's table: a page (level 1), a block, a paragraph, a line, or a word (5).
struct ScanRow {
  int level = 0;
  Box box;
  float confidence = 0;
  std::string text;
};

std::vector<ScanRow> scan_rows(std::string_view table) {
  std::vector<ScanRow> rows;
  while (!table.empty()) {
    std::string_view row = take_until(table, '\n');
    std::array<float, 11> fields{};
    for (float& field : fields) {
      field = number_or(take_until(row, '\t'), 0.0F);
      if (!(std::abs(field) < 1e6F)) { field = 0; }
    }
    const auto level = static_cast<int>(fields[0]);
    if (level < 1 || (level == 5 && trimmed(row).empty())) { continue; }
    rows.push_back({level,
                    {fields[6], fields[7], fields[6] + fields[8], fields[7] + fields[9]},
                    fields[10],
                    cleaned(trimmed(row))});
  }
  return rows;
}

/// One run of Tesseract.
struct Attempt {
  std::string language;
  /// Its "page segmentation mode": 3 finds columns, 1 also how the page is turned, 6 only lines.
  std::string mode;
  std::string table = {};
  std::string text = {};
  float confidence = 0;
  float worth = 0;  ///< about the number of right bytes, less the wrong ones
  std::size_t lines = 0;
  std::size_t priced_lines = 0;  ///< that begin with a word, and have a figure near their end
};

/// Returns its standard output.
Result<std::string> run_tesseract(std::vector<std::string> arguments, std::string_view picture) {
  arguments.insert(arguments.begin(), "tesseract");
  std::string output;
  const Result<Ran> ran = run_program(arguments, picture, [&](std::string_view piece) {
    return (output += piece).size() <= kWordsBytesMax;
  });
  if (ran && ran->is_missing) { return Error{say("tesseract_missing")}; }
  std::erase(output, '\r');  // on Windows its lines end in two bytes
  if (ran && ran->has_succeeded) {
    return Result<std::string>(boost::system::in_place_value, std::move(output));
  }
  const std::string said = ran ? ran->complaints : ran.error().message.text();
  std::string_view complaints = said;
  const std::string cause = printable(take_until(complaints, '\n').substr(0, 200));
  return Error{say("not_recognised", cause.empty() ? "tesseract failed" : cause)};
}

Result<Attempt> attempt_on(std::string_view picture, Attempt attempt) {
  Result<std::string> table =
      run_tesseract({kInputPath, "stdout", "-l", attempt.language, "--psm", attempt.mode, "-c",
                     "tessedit_create_tsv=1", "-c", "min_characters_to_try=10"},
                    picture);
  if (!table) { return table.error(); }
  attempt.table = *std::move(table);
  const std::vector<ScanRow> rows = scan_rows(attempt.table);
  for (std::size_t i = 2; i < rows.size(); ++i) {
    const ScanRow& row = rows[i];
    if (row.level != 5) { continue; }
    if (i + 1 == rows.size() || rows[i + 1].level != 5) {
      ++attempt.lines;
      const std::size_t last = row.text.size() <= 3 && !is_figure(row.text) ? i - 1 : i;
      if (is_figure(rows[last].text) && rows[last - 1].level == 5) { ++attempt.priced_lines; }
    }
    attempt.worth += ((row.confidence / 50) - 1) * static_cast<float>(row.text.size());
    attempt.text += row.text + " ";
    attempt.confidence += row.confidence * static_cast<float>(row.text.size() + 1);
  }
  attempt.confidence /= static_cast<float>(std::max<std::size_t>(attempt.text.size(), 1));
  return attempt;
}

/// Returns the commonest language of the picture's script; empty if that cannot be told.
std::string language_by_script(std::string_view picture) {
  constexpr auto kScripts =
      std::to_array<std::pair<std::string_view, const char*>>({{"Latin", "eng"},
                                                               {"Han", "chi_sim"},
                                                               {"Japanese", "jpn"},
                                                               {"Katakana", "jpn"},
                                                               {"Hiragana", "jpn"},
                                                               {"Korean", "kor"},
                                                               {"Hangul", "kor"},
                                                               {"Cyrillic", "rus"},
                                                               {"Arabic", "ara"},
                                                               {"Devanagari", "hin"},
                                                               {"Thai", "tha"},
                                                               {"Greek", "ell"},
                                                               {"Hebrew", "heb"}});
  const auto report = run_tesseract(
      {kInputPath, "stdout", "--psm", "0", "-c", "min_characters_to_try=10"}, picture);
  for (const auto& [script, language] : kScripts) {
    if (report && contains(*report, "Script: " + std::string(script) + "\n")) { return language; }
  }
  return {};
}

/// Passes a line to the layout of PDFs. That expects the boxes of a font, and not those of the ink.
void add_scanned_line(std::span<const ScanRow> words, Box line, float height, float scale,
                      PageCollector& collector) {
  const auto number = [scale](float pixels) { return std::to_string(pixels * scale) + "\t"; };
  const float top = (line.top + line.bottom - height) / 2;
  bool is_split = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool has_next = i + 1 < words.size();
    const bool is_apart = has_next && words[i + 1].box.left - words[i].box.right > 1.2F * height;
    float right = words[i].box.right;
    if (has_next && !is_apart) {
      const bool joins = needs_no_space(last_character(words[i].text)) ||
                         needs_no_space(first_character(words[i + 1].text));
      right = words[i + 1].box.left - (joins ? 0 : height / 4);
    }
    const float left = std::min(words[i].box.left, right - 1);
    collector.add_row("5\t\t\t\t\t\t" + number(left) + number(top) + number(right - left) +
                      number(height) + "\t" + words[i].text);
    is_split = is_split || is_apart;
    if (is_apart || !has_next) {
      collector.add_row(std::string(11, '\t') + (is_split ? "###FLOW###" : "###LINE###"));
    }
  }
}

float median_height(std::span<const ScanRow> rows) {
  std::vector<float> heights{0};
  for (const ScanRow& row : rows) {
    if (row.level == 5) { heights.push_back(row.box.height()); }
  }
  std::ranges::sort(heights);
  return heights[2 * heights.size() / 3];
}

bool is_right_to_left(const ScanRow& word) {
  const UCharDirection direction =
      u_charDirection(static_cast<UChar32>(first_character(word.text)));
  return direction == U_RIGHT_TO_LEFT || direction == U_RIGHT_TO_LEFT_ARABIC;
}

/// Tesseract gives the boxes as they lie in the picture. The steps from word to word show how that
/// is turned.
int quarters_turned(const std::vector<ScanRow>& rows) {
  float across = 0;
  float down = 0;
  for (std::size_t i = 1; i < rows.size(); ++i) {
    if (rows[i - 1].level != 5 || rows[i].level != 5) { continue; }
    const float sign = is_right_to_left(rows[i]) ? -1 : 1;
    across += sign * (rows[i].box.left - rows[i - 1].box.left);
    down += sign * (rows[i].box.top - rows[i - 1].box.top);
  }
  return std::abs(across) >= std::abs(down) ? (across < 0 ? 2 : 0) : (down > 0 ? 1 : 3);
}

void turn_upright(std::vector<ScanRow>& rows) {
  const float side = rows.empty() ? 0 : std::max(rows[0].box.right, rows[0].box.bottom);
  const int turns = quarters_turned(rows);
  for (ScanRow& row : rows) {
    for (int i = 0; i < turns; ++i) {
      row.box = {row.box.top, side - row.box.right, row.box.bottom, side - row.box.left};
    }
  }
}

/// The layout expects words and letters from left to right, as Poppler gives them.
void put_in_seen_order(std::vector<ScanRow>& words) {
  if (std::ranges::none_of(words, is_right_to_left)) { return; }
  std::ranges::sort(words, {}, [](const ScanRow& it) { return it.box.left; });
  for (ScanRow& word : words) {
    if (!is_right_to_left(word)) { continue; }
    icu::UnicodeString::fromUTF8(std::exchange(word.text, {})).reverse().toUTF8String(word.text);
  }
}

RecognisedPage page_of_scan(std::string_view table) {
  constexpr float kPointsOfLine = 12;
  constexpr float kFontOverInk = 1.3F;
  constexpr float kHeadingOverBody = 1.35F;
  std::vector<ScanRow> rows = scan_rows(table);
  turn_upright(rows);
  const float usual = std::max(median_height(rows), 1.0F);
  RecognisedPage result;
  PageCollector collector;
  collector.add_row(std::string(11, '\t') + "###PAGE###");

  for (auto row = rows.begin(); row != rows.end(); ++row) {
    // Tesseract takes the "17." of a date for the number of a new paragraph.
    const bool is_date =
        rows.end() - row > 3 && document::begins_with_day(row[2].text + " " + row[3].text);
    if (row->level == 3 && !is_date) { collector.add_row(std::string(11, '\t') + "###FLOW###"); }
    if (row->level == 5) { result.words.push_back({row->text, row->confidence >= kSureWord}); }
    if (row->level != 4) { continue; }
    std::vector<ScanRow> words(row + 1, std::find_if(row + 1, rows.end(), [](const ScanRow& it) {
                                 return it.level != 5;
                               }));
    // The edge of the paper is read as a stroke.
    if (!words.empty() && words[0].text == "|") { words.erase(words.begin()); }
    put_in_seen_order(words);
    const float own = median_height(words);
    const float height = kFontOverInk * (own > kHeadingOverBody * usual ? own : usual);
    add_scanned_line(words, row->box, height, kPointsOfLine / (kFontOverInk * usual), collector);
  }
  result.page = std::move(collector.finish().front());
  return result;
}

/// Runs Tesseract on one picture until it has found the language, the orientation and the layout.
class Recogniser {
 public:
  Recogniser(std::string_view file, std::vector<std::string> installed)
      : installed_(std::move(installed)),
        photo_(decoded_photo(file)),
        picture_(photo_ ? as_pgm(evened(*photo_)) : std::string(file)) {}

  Result<std::string> run(const std::string& likely) {
    const std::string usual = has("eng") ? "eng" : installed_[0];
    Result<Attempt> first = attempt_on(picture_, {has(likely) ? likely : usual, "3"});
    if (!first) { return first.error(); }
    best_ = *std::move(first);
    if (!is_prose()) { try_lines(quarters_turned(scan_rows(best_.table))); }
    if (!is_sure()) { try_other_views(); }
    std::string lacking = is_sure() ? "" : try_other_scripts();
    if (best_.confidence < kNoisePage || (!lacking.empty() && lacking != "eng")) {
      best_.table.clear();
    } else if (const std::string guess = document::language_in(best_.text, true); has(guess)) {
      if (guess != best_.language) { try_language(guess, best_.mode, 3); }
    } else if (const std::string found = document::language_in(best_.text, false);
               !has(found) && best_.text.size() > 80) {
      lacking = found;
    }
    return Result<std::string>(boost::system::in_place_value,
                               best_.language + " " + lacking + "\n" + best_.table);
  }

 private:
  [[nodiscard]] bool has(std::string_view name) const {
    return std::ranges::count(installed_, name) > 0;
  }
  [[nodiscard]] bool is_sure() const { return best_.confidence >= kSurePage; }
  [[nodiscard]] bool is_prose() const {
    constexpr std::size_t kLineBytes = 35;
    return best_.text.size() > kLineBytes * best_.lines && 3 * best_.priced_lines < best_.lines;
  }

  void try_language(const std::string& language, const std::string& mode, float allowance) {
    Result<Attempt> attempt = attempt_on(picture_, {language, mode});
    if (attempt && attempt->confidence + allowance > best_.confidence) {
      best_ = *std::move(attempt);
    }
  }

  /// Lines with prices win a tie, because the search for columns tears them apart.
  void try_picture(std::string picture, const std::string& mode) {
    Result<Attempt> it = attempt_on(picture, {best_.language, mode});
    if (!it) { return; }
    const float lead = mode == "6" && 3 * it->priced_lines >= it->lines ? 0.85F : 1.15F;
    if (it->worth <= std::max(lead * best_.worth, 0.0F) || it->confidence < kSurePage) { return; }
    best_ = *std::move(it);
    picture_ = std::move(picture);
  }

  void try_lines(int quarters) {
    if (photo_) {
      try_picture(quarters == 0 ? picture_ : as_pgm(evened(turned_left(*photo_, quarters))), "6");
    }
  }

  void try_other_views() {
    constexpr std::size_t kShortBytes = 1500;
    if (!photo_) { return; }
    // Light letters on a dark ground are better left as they are.
    if (std::string plain = as_pgm(*photo_); plain != picture_) {
      try_picture(std::move(plain), "3");
    }
    // Tesseract finds the orientation only of longer texts.
    for (const int quarters : {2, 1, 3}) {
      if (!is_sure() && !best_.text.empty() && best_.text.size() < kShortBytes) {
        try_lines(quarters);
      }
    }
  }

  /// Returns a language that seems to be missing.
  std::string try_other_scripts() {
    const std::string of_script = language_by_script(picture_);
    try_language(has(of_script) ? of_script : best_.language, "1", 0);
    // The script of a few lines is often mistaken.
    for (const std::string& language : installed_) {
      if (installed_.size() <= 6 && !is_sure() && !best_.text.empty() &&
          language != best_.language) {
        try_language(language, best_.mode, 0);
      }
    }
    if (is_sure() && !is_prose()) { try_lines(quarters_turned(scan_rows(best_.table))); }
    return !is_sure() && !has(of_script) && best_.text.size() > 50 ? of_script : "";
  }

  std::vector<std::string> installed_;
  std::optional<Photo> photo_;  // empty: only Tesseract may be able to decode it
  std::string picture_;         // of the best attempt
  Attempt best_;
};

}  // namespace

Result<std::string> recognise(std::string_view picture, const std::string& language) {
  // Tesseract would take any other bytes for a list of paths.
  if (!is_readable(picture) || picture.size() < 16) {
    return Error{say("not_recognised", "it is no picture that can be read here")};
  }
  const Result<std::string> listed = run_tesseract({"--list-langs"}, {});
  if (!listed) { return listed.error(); }
  std::vector<std::string> installed;
  for (std::string_view rest = *listed; !rest.empty();) {
    const std::string_view name = take_until(rest, '\n');
    if (!contains(name, " ") && name != "osd" && name != "equ") { installed.emplace_back(name); }
  }
  if (installed.empty()) { return Error{lacking_language("eng")}; }
  return Recogniser(picture, std::move(installed)).run(language);
}

Recognised take_recognised(std::string_view& bytes) {
  Recognised recognised;
  for (std::string_view head = take_until(bytes, '\n'); !head.empty();
       head = take_until(bytes, '\n')) {
    const auto page = number_or(take_until(head, ' '), 0U);
    const std::string_view table = bytes.substr(0, number_or<std::size_t>(head, 0));
    recognised[page] = page_of_scan(table);
    bytes.remove_prefix(table.size());
  }
  return recognised;
}

void mark_unsure(const Recognised& recognised, document::Source& source) {
  for (const auto& [number, page] : recognised) {
    if (number == 0 || number > source.pages.size()) { continue; }
    const std::size_t begin = source.pages[number - 1];
    const std::string_view text =
        std::string_view(source.text)
            .substr(0, number < source.pages.size() ? source.pages[number] : source.text.size());
    // The layout keeps most words in their order.
    std::size_t next = begin;
    for (const RecognisedPage::Word& word : page.words) {
      const std::string_view letters =
          std::string_view(word.text).substr(0, word.text.find_last_not_of('-') + 1);
      const std::size_t near = text.find(letters, next);
      const std::size_t at = near != text.npos ? near : text.find(letters, begin);
      if (at == text.npos || letters.empty()) { continue; }
      next = at + letters.size();
      if (!word.is_sure) {
        source.unsure.push_back({static_cast<std::uint32_t>(at), static_cast<std::uint32_t>(next)});
      }
    }
  }
  std::ranges::sort(source.unsure, {}, &document::Span::begin);
  std::uint32_t end = 0;
  std::erase_if(source.unsure, [&end](document::Span word) {
    const bool overlaps = word.begin < end;
    if (!overlaps) { end = word.end; }
    return overlaps;
  });
}

}  // namespace murmur::extract
