#include "answers/reading/not_found.h"

#include <algorithm>
#include <array>
#include <string>

#include "answers/language/language.h"

namespace murmur::moa {
namespace {

struct NotFound {
  std::string_view language;
  std::string_view in_all;
  std::string_view in_pages;  // with @ for those that were read, and # for all
};

// clang-format off
constexpr auto kNotFound = std::to_array<NotFound>({
    {"deu", "Im ganzen Text nicht gefunden.",
     "Auf etwa @ von # Seiten nicht gefunden."},
    {"fra", "Introuvable dans tout le texte.",
     "Introuvable dans environ @ pages sur #."},
    {"spa", "No se encontró en todo el texto.",
     "No se encontró en unas @ de # páginas."},
    {"por", "Não encontrado em todo o texto.",
     "Não encontrado em cerca de @ de # páginas."},
    {"ita", "Non trovato in tutto il testo.",
     "Non trovato in circa @ pagine su #."},
    {"nld", "Niet gevonden in de hele tekst.",
     "Niet gevonden in ongeveer @ van de # pagina's."},
    {"pol", "Nie znaleziono w całym tekście.",
     "Nie znaleziono na około @ z # stron."},
    {"tur", "Metnin tamamında bulunamadı.",
     "# sayfanın yaklaşık @ tanesinde bulunamadı."},
    {"ind", "Tidak ditemukan di seluruh teks.",
     "Tidak ditemukan di sekitar @ dari # halaman."},
    {"vie", "Không tìm thấy trong toàn bộ văn bản.",
     "Không tìm thấy trong khoảng @ trên # trang."},
    {"rus", "Во всём тексте не найдено.",
     "Не найдено. Прочитано страниц: около @ из #."},
    {"ukr", "У всьому тексті не знайдено.",
     "Не знайдено. Прочитано сторінок: близько @ із #."},
    {"chi_sim", "读完了全文，没有找到。",
     "读了 # 页中的大约 @ 页，没有找到。"},
    {"chi_tra", "讀完了全文，沒有找到。",
     "讀了 # 頁中的大約 @ 頁，沒有找到。"},
    {"jpn", "全文を読みましたが、見つかりませんでした。",
     "#ページのうち約@ページを読みましたが、見つかりませんでした。"},
    {"kor", "전체 내용에서 찾지 못했습니다.",
     "#쪽 중 약 @쪽에서 찾지 못했습니다."},
    {"ara", "لم يُعثر عليه في النص كله.",
     "لم يُعثر عليه في نحو @ من أصل # صفحة."},
    {"hin", "पूरे पाठ में नहीं मिला।",
     "# में से लगभग @ पृष्ठों में नहीं मिला।"},
    {"tha", "ไม่พบในข้อความทั้งหมด",
     "ไม่พบในประมาณ @ จาก # หน้า"},
});
// clang-format on

}  // namespace

Sentence not_found(std::string_view question, std::uint64_t read, std::uint64_t pages) {
  const auto* const language =
      std::ranges::find(kNotFound, document::language_of(question), &NotFound::language);
  if (language == kNotFound.end()) {
    return read == 0 ? say("not_found_in_text") : say("not_found_in_pages", read, pages);
  }
  std::string text;
  for (const char c : read == 0 ? language->in_all : language->in_pages) {
    text += c == '@' ? std::to_string(read) : c == '#' ? std::to_string(pages) : std::string(1, c);
  }
  return text;
}

}  // namespace murmur::moa
