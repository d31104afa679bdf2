#include "answers/reading/not_found.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "answers/document/words.h"

namespace murmur::moa {
namespace {

using document::Script;

struct NotFound {
  Script script;
  /// Frequent words of questions, each between spaces. They tell the languages of a script apart.
  std::string_view words;
  std::string_view in_all;
  std::string_view in_pages;  // with @ for those that were read, and # for all
};

// clang-format off
constexpr auto kNotFound = std::to_array<NotFound>({
    {Script::Latin, " the is are was were what who when where which why how does do did of to a "
                    "in for and has have i my ", "", ""},
    {Script::Latin, " der die das den dem ein eine ist sind war was wer wann wo wie warum welche "
                    "welcher welches wird hat gibt ich und im von für viel viele ",
     "Im ganzen Text nicht gefunden.", "Auf etwa @ von # Seiten nicht gefunden."},
    {Script::Latin, " le la les un une est sont quel quelle quels qui quand où comment combien "
                    "pourquoi que de du des dans et pour ",
     "Introuvable dans tout le texte.", "Introuvable dans environ @ pages sur #."},
    {Script::Latin, " el la los las un una es son qué quién cuál cuándo dónde cómo cuánto cuántos"
                    " cuántas de del en y por para ",
     "No se encontró en todo el texto.", "No se encontró en unas @ de # páginas."},
    {Script::Latin, " o a os as um uma é são que quem qual quando onde como quanto quantos de do "
                    "da em no na para ",
     "Não encontrado em todo o texto.", "Não encontrado em cerca de @ de # páginas."},
    {Script::Latin, " il lo la le gli un una è sono che chi cosa qual quale quando dove come "
                    "quanto quanti di del della nel per ",
     "Non trovato in tutto il testo.", "Non trovato in circa @ pagine su #."},
    {Script::Latin, " de het een is zijn wat wie wanneer waar hoe hoeveel welke waarom van voor "
                    "ik ",
     "Niet gevonden in de hele tekst.", "Niet gevonden in ongeveer @ van de # pagina's."},
    {Script::Latin, " jest są co kto kiedy gdzie jak jaki jaka jakie ile czy dlaczego się w na z ",
     "Nie znaleziono w całym tekście.", "Nie znaleziono na około @ z # stron."},
    {Script::Latin, " ne nedir kim kimdir nerede nasıl kaç hangi neden zaman mi mı bir ve ",
     "Metnin tamamında bulunamadı.", "# sayfanın yaklaşık @ tanesinde bulunamadı."},
    {Script::Latin, " apa siapa kapan mana berapa bagaimana mengapa yang adalah di dan ",
     "Tidak ditemukan di seluruh teks.", "Tidak ditemukan di sekitar @ dari # halaman."},
    {Script::Latin, " là gì ai nào đâu bao nhiêu của có không khi ",
     "Không tìm thấy trong toàn bộ văn bản.", "Không tìm thấy trong khoảng @ trên # trang."},
    {Script::Cyrillic, " что кто когда где как сколько какой какая почему это ",
     "Во всём тексте не найдено.", "Не найдено. Прочитано страниц: около @ из #."},
    {Script::Cyrillic, " що хто коли де як скільки який яка чому це є ",
     "У всьому тексті не знайдено.", "Не знайдено. Прочитано сторінок: близько @ із #."},
    {Script::Chinese, " 么 吗 这 个 谁 时 为 几 里 请 说 码 钱 号 ",
     "读完了全文，没有找到。", "读了 # 页中的大约 @ 页，没有找到。"},
    {Script::Chinese, " 麼 嗎 這 個 誰 時 為 幾 裡 請 說 碼 錢 號 ",
     "讀完了全文，沒有找到。", "讀了 # 頁中的大約 @ 頁，沒有找到。"},
    {Script::Japanese, "", "全文を読みましたが、見つかりませんでした。",
     "#ページのうち約@ページを読みましたが、見つかりませんでした。"},
    {Script::Korean, "", "전체 내용에서 찾지 못했습니다.", "#쪽 중 약 @쪽에서 찾지 못했습니다."},
    {Script::Arabic, "", "لم يُعثر عليه في النص كله.", "لم يُعثر عليه في نحو @ من أصل # صفحة."},
    {Script::Devanagari, "", "पूरे पाठ में नहीं मिला।", "# में से लगभग @ पृष्ठों में नहीं मिला।"},
    {Script::Thai, "", "ไม่พบในข้อความทั้งหมด", "ไม่พบในประมาณ @ จาก # หน้า"},
});
// clang-format on

const NotFound& in_language_of(std::string_view question) {
  const Script script = document::script_of(question);
  const std::string plain = document::comparable(question);
  const std::vector<document::Span> words = document::atoms_in(plain);
  return *std::ranges::max_element(kNotFound, {}, [&](const NotFound& language) {
    const auto is_its = [&](document::Span word) {
      return language.words.find(" " + std::string(word.in(plain)) + " ") != std::string_view::npos;
    };
    return language.script == script ? std::ranges::count_if(words, is_its) : -1;
  });
}

}  // namespace

Sentence not_found(std::string_view question, std::uint64_t read, std::uint64_t pages) {
  const NotFound& language = in_language_of(question);
  if (language.in_all.empty()) {
    return read == 0 ? say("not_found_in_text") : say("not_found_in_pages", read, pages);
  }
  std::string text;
  for (const char c : read == 0 ? language.in_all : language.in_pages) {
    text += c == '@' ? std::to_string(read) : c == '#' ? std::to_string(pages) : std::string(1, c);
  }
  return text;
}

}  // namespace murmur::moa
