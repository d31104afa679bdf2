#include "answers/reading/table/translations.h"

#include <algorithm>
#include <array>

#include "base/mime.h"
#include "base/numbers.h"

namespace murmur::table {
namespace {

using Translation = std::array<std::string_view, 6>;
constexpr Translation kTranslatedInto{"eng", "deu", "fra", "spa", "chi_sim", "chi_tra"};

/// Each row has a code in place of the English. Its values are numbered in their English order.
// clang-format off
constexpr auto kTranslations = std::to_array<Translation>({
    {"table_answer", "Das Ergebnis ist {0}.", "Le résultat est {0}.", "El resultado es {0}.",
        "结果是 {0}。", "結果是 {0}。"},
    {"table_calculated", "Berechnet: {0} ({1})", "Calcul : {0} ({1})", "Cálculo: {0} ({1})",
        "计算方式：{0}（{1}）", "計算方式：{0}（{1}）"},
    {"table_second_reading", "{0} hat anders gerechnet: {1}", "{0} a calculé autrement : {1}",
        "{0} calculó de otro modo: {1}", "{0} 的算法不同：{1}", "{0} 的算法不同：{1}"},
    {"table_rows", "Zeilen", "Lignes", "Filas", "数据行", "資料列"},
    {"table_count", "Anzahl der Zeilen", "Nombre de lignes", "Número de filas", "行数", "列數"},
    {"table_distinct", "Anzahl verschiedener Werte von {0}", "Nombre de valeurs distinctes de {0}",
        "Número de valores distintos de {0}", "{0} 的不同值个数", "{0} 的不同值個數"},
    {"table_sum", "Summe von {0}", "Somme de {0}", "Suma de {0}", "{0} 的总和", "{0} 的總和"},
    {"table_mean", "Mittelwert von {0}", "Moyenne de {0}", "Media de {0}", "{0} 的平均值",
        "{0} 的平均值"},
    {"table_median", "Median von {0}", "Médiane de {0}", "Mediana de {0}", "{0}的中位数",
        "{0}的中位數"},
    {"table_least", "Minimum von {0}", "Minimum de {0}", "Mínimo de {0}", "{0} 的最小值",
        "{0} 的最小值"},
    {"table_most", "Maximum von {0}", "Maximum de {0}", "Máximo de {0}", "{0} 的最大值",
        "{0} 的最大值"},
    {"table_spending", "Ausgaben [{0}, negativ]", "dépenses [{0} négatif]", "gastos [{0} negativo]",
        "支出［负的{0}］", "支出［負的{0}］"},
    {"table_year", "Jahr von {0}", "année de {0}", "año de {0}", "{0} 的年份", "{0} 的年份"},
    {"table_month", "Monat von {0}", "mois de {0}", "mes de {0}", "{0} 的月份", "{0} 的月份"},
    {"table_where", "{0} für {1}", "{0} où {1}", "{0} donde {1}", "{0}，条件：{1}",
        "{0}，條件：{1}"},
    {"table_and", "{0} und {1}", "{0} et {1}", "{0} y {1}", "{0} 且 {1}", "{0} 且 {1}"},
    {"table_or", "({0} oder {1})", "({0} ou {1})", "({0} o {1})", "（{0} 或 {1}）",
        "（{0} 或 {1}）"},
    {"table_is", "{0} = {1}", "{0} est {1}", "{0} es {1}", "{0} 是 {1}", "{0} 是 {1}"},
    {"table_is_not", "{0} ≠ {1}", "{0} n'est pas {1}", "{0} no es {1}", "{0} 不是 {1}",
        "{0} 不是 {1}"},
    {"table_contains", "{0} mit {1}", "{0} contient {1}", "{0} contiene {1}", "{0} 包含 {1}",
        "{0} 包含 {1}"},
    {"table_empty", "leer", "vide", "vacío", "空白", "空白"},
    {"table_each", "{0}, je {1}", "{0}, par {1}", "{0}, por {1}", "{0}，按 {1} 分组",
        "{0}，依 {1} 分組"},
    {"table_highest", "{0}, absteigend", "{0}, décroissant", "{0}, de mayor a menor",
        "{0}，由高到低", "{0}，由高到低"},
    {"table_lowest", "{0}, aufsteigend", "{0}, croissant", "{0}, de menor a mayor", "{0}，由低到高",
        "{0}，由低到高"},
    {"table_sorted", "{0}, nach {1}", "{0}, selon {1}", "{0}, según {1}", "{0}，按 {1} 排序",
        "{0}，依 {1} 排序"},
    {"table_first", "{0}, bis Platz {1}", "{0}, jusqu'au rang {1}", "{0}, hasta el puesto {1}",
        "{0}，前 {1} 个", "{0}，前 {1} 個"},
    {"table_one_row", "1 Zeile", "1 ligne", "1 fila", "1 行", "1 列"},
    {"table_row_count", "{0} Zeilen", "{0} lignes", "{0} filas", "{0} 行", "{0} 列"},
    {"table_no_number", "Kein Ergebnis: {0}.", "Pas de résultat : {0}.", "Sin resultado: {0}.",
        "无法给出数字：{0}。", "無法給出數字：{0}。"},
    {"table_lacks_answer", "Das scheint nicht in der Tabelle zu stehen; ihre Spalten sind {0}",
        "le tableau ne semble pas l'indiquer ; ses colonnes sont {0}",
        "la tabla no parece indicarlo; sus columnas son {0}", "表格里似乎没有这项数据；列名有 {0}",
        "表格裡似乎沒有這項資料；欄位有 {0}"},
    {"table_unfit", "Diese Rechnung ist hier nicht möglich; die Spalten sind {0}",
        "ce calcul n'est pas possible ici ; les colonnes sont {0}",
        "este cálculo no es posible aquí; las columnas son {0}",
        "问题不符合这个表格或可用的计算；列名有 {0}", "問題不符合這個表格或可用的計算；欄位有 {0}"},
    {"table_column_unfit", "Mit {0} lässt sich so nicht rechnen, denn dort steht etwa „{1}“",
        "ce calcul ne peut pas utiliser {0}, qui contient par exemple « {1} »",
        "este cálculo no puede usar {0}, que contiene por ejemplo «{1}»",
        "{0} 含有“{1}”这类内容，无法这样计算", "{0} 含有「{1}」這類內容，無法這樣計算"},
    {"table_senseless", "Die Rechnung des Modells ergibt keinen Sinn; bitte anders fragen",
        "le calcul du modèle n'a pas de sens ; reformulez",
        "el cálculo del modelo no tiene sentido; pregunte de otro modo",
        "模型的计算不合理；请换个说法再问", "模型的計算不合理；請換個說法再問"},
    {"table_value_unknown", "Keine Zeile hat „{0}“ in {1}", "aucune ligne n'a « {0} » dans {1}",
        "ninguna fila tiene «{0}» en {1}", "没有任何一行的 {1} 是“{0}”",
        "沒有任何一列的 {1} 是「{0}」"},
    {"table_value_unused", "Das Modell hat „{0}“ ausgelassen; bitte anders fragen",
        "le modèle a omis « {0} » ; reformulez", "el modelo omitió «{0}»; pregunte de otro modo",
        "模型的计算漏掉了“{0}”；请换个说法再问", "模型的計算漏掉了「{0}」；請換個說法再問"},
    {"table_no_rows", "Keine Zeile passt ({0})", "aucune ligne ne convient ({0})",
        "ninguna fila coincide ({0})", "没有符合的数据行（{0}）", "沒有符合的資料列（{0}）"},
});
// clang-format on

std::string value_in(const SentenceValue& value, std::string_view language) {
  if (const auto* const number = std::get_if<std::uint64_t>(&value)) {
    return std::to_string(*number);
  }
  if (const auto* const one = std::get_if<Sentence>(&value)) { return translated(*one, language); }
  std::string list;
  for (const Sentence& it : std::get<std::vector<Sentence>>(value)) {
    list.append(list.empty() ? "" : ", ") += translated(it, language);
  }
  return list;
}

}  // namespace

std::string translated(const Sentence& sentence, std::string_view language) {
  const auto index = static_cast<std::size_t>(std::ranges::find(kTranslatedInto, language) -
                                              kTranslatedInto.begin());
  const CodedSentence* const coded = sentence.coded();
  if (coded == nullptr || index == 0 || index == kTranslatedInto.size()) { return sentence; }
  std::string_view rest = coded->wording->english;
  for (const Translation& it : kTranslations) {
    if (it[0] == coded->wording->code) { rest = it.at(index); }
  }
  std::string text(take_before(rest, "{"));
  for (std::size_t i = 0; !rest.empty(); ++i) {
    text += value_in(coded->values.at(number_or(take_before(rest, "}"), i)), language);
    text += take_before(rest, "{");
  }
  return text;
}

std::string_view without_calculation(std::string_view answer) {
  std::string_view rest = answer;
  const std::string_view first = take_before(rest, "\n\n");
  const std::string_view line = take_before(rest, "\n");
  const bool is_ours = line.find(" → ") != line.npos &&
                       std::ranges::any_of(kTranslatedInto, [&](std::string_view it) {
                         const std::string words =
                             translated(say("table_calculated", "\n", ""), it);
                         return line.starts_with(words.substr(0, words.find('\n')));
                       });
  return is_ours ? first : answer;
}

}  // namespace murmur::table
