#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "api/json/json_reader.h"
#include "batches/sheet/whole_file.h"

namespace murmur::sheet {
namespace {

using State = Answer::State;
using Texts = std::vector<std::string>;
using std::string_literals::operator""s;

Task lines_task(const std::string& prompt = "Do:") { return {.prompt = prompt}; }
Task table_task(const std::string& column = "text") {
  return {.prompt = "Do:", .format = Format::Csv, .column = column};
}
Task json_task(const std::string& column = "text") {
  return {.prompt = "Do:", .format = Format::JsonLines, .column = column};
}

WholeFile answered(const Task& task, std::string_view bytes, const Answer& answer) {
  return read_pieces(task, {bytes}, [&](const Record&) { return answer; });
}
WholeFile answered(const Task& task, std::string_view bytes, const char* text = "A") {
  return answered(task, bytes, Answer{State::Done, text, "m"});
}

std::string prompt_of(const Record& record) {
  openai::JsonReader json(record.body, {});
  return std::string(json.root()["messages"].first()["content"].text().value_or("no prompt"));
}

/// Returns the text after "Do:" of each request, and "!LINE FIELD" for each bad record.
Texts asked(const Task& task, std::string_view bytes) {
  Texts texts;
  for (const Record& record : answered(task, bytes).records) {
    const Problem& problem = record.problem;
    texts.push_back(record.kind == Record::Kind::Request
                        ? prompt_of(record).substr(5)
                        : "!" + std::to_string(problem.line) + " " + problem.field);
  }
  return texts;
}

std::string failure_of(const Task& task, std::string_view bytes) {
  const WholeFile file = answered(task, bytes);
  EXPECT_TRUE(file.records.empty());
  return file.failure ? file.failure->message.text() : "none";
}

std::string refusal_of(std::string_view json) {
  const Result<Task> task = parse_task(json);
  return task ? "none" : task.error().message.text();
}

bool has(const std::string& text, std::string_view part) { return text.find(part) != text.npos; }

std::string utf16(std::u16string_view text) {
  std::string bytes = "\xFF\xFE";
  for (const char16_t unit : text) {
    bytes += {static_cast<char>(unit & 0xFFU), static_cast<char>(unit >> 8U)};
  }
  return bytes;
}

TEST(SheetTask, ReadsWhatItWrites) {
  const std::string json =
      R"({"prompt":"P {a}","format":"csv","column":"b","system":"S","labels":["是","否"],)"
      R"("model":"local","max_tokens":9,"temperature":0.5})";
  EXPECT_EQ(task_json(parse_task(json).value()), json);
}

TEST(SheetTask, AWrongFieldIsNamed) {
  EXPECT_EQ(refusal_of(R"({"prompt":" "})"), "prompt: must not be empty");
  EXPECT_EQ(refusal_of(R"({"prompt":"P","format":"xls"})"), "format: must be lines, csv or jsonl");
  EXPECT_EQ(refusal_of(R"({"prompt":"P","label":[]})"), "label: is not a field of a task");
  EXPECT_TRUE(has(refusal_of(R"({"prompt":"P","labels":["a"]})"), "at least two"));
  EXPECT_TRUE(has(refusal_of(R"({"prompt":"P","labels":["a"," a"]})"), "twice"));
  EXPECT_TRUE(has(refusal_of(R"({"prompt":"P","labels":["a","b\nc"]})"), "labels[1]"));
  EXPECT_TRUE(has(refusal_of(R"({"prompt":"P","labels":["a","b"],"schema":{}})"), "combined"));
  EXPECT_TRUE(has(refusal_of(R"({"prompt":"P","schema":{"age":"integer"}})"), "any answer"));
  EXPECT_TRUE(has(refusal_of(R"({"prompt":"P","schema":"{}"})"), "schema: must be"));
  EXPECT_TRUE(has(refusal_of(R"({"prompt":"P","column":"a"})"), "has no columns"));
  EXPECT_TRUE(has(refusal_of(R"({"prompt":"P {review}"})"), "{{review}}"));
}

TEST(SheetRequest, LabelsAreNamedAndEnforcedWithoutAnEnglishWord) {
  const Task task{
      .prompt = "這則評論是正面還是負面？", .system = "你是店長。", .labels = {"正面", "負面"}};
  EXPECT_EQ(
      answered(task, "湯很好喝\n").records.at(0).body,
      R"({"model":"murmur","messages":[{"role":"system","content":"你是店長。"},)"
      R"({"role":"user","content":"這則評論是正面還是負面？\n\"正面\" | \"負面\"\n\n湯很好喝"}],)"
      R"("max_tokens":22,"temperature":0,"response_format":{"type":"json_schema",)"
      R"("json_schema":{"name":"answer","schema":{"type":"string","enum":["正面","負面"]}}},)"
      R"("chat_template_kwargs":{"enable_thinking":false}})");
}

TEST(SheetRequest, AFreeTextKeepsTheNodesTemperatureAndHasABound) {
  const std::string body = answered(lines_task(), "ab").records.at(0).body;
  EXPECT_FALSE(has(body, "temperature"));
  EXPECT_TRUE(has(body, R"("max_tokens":1025)"));
  const Task task{.prompt = "P", .max_tokens = 7, .temperature = 1.5};
  EXPECT_TRUE(has(answered(task, "ab").records.at(0).body, R"("max_tokens":7,"temperature":1.5)"));
}

TEST(SheetRequest, ThePromptNamesColumnsAndTheSchemaComesBeforeThem) {
  const Task task{.prompt = R"({Title}: {body}, {title}. Like {"a": 1} or {{b}})",
                  .format = Format::Csv,
                  .schema = R"({"type":"object"})"};
  EXPECT_EQ(prompt_of(answered(task, "body,title\n{title},T\n").records.at(0)),
            "{\"type\":\"object\"}\n\nT: {title}, T. Like {\"a\": 1} or {b}");
  EXPECT_EQ(prompt_of(answered(lines_task("Say {line} twice"), " x \n").records.at(0)),
            "Say x twice");
}

TEST(SheetRequest, AColumnThatThePromptDoesNotNameFollowsIt) {
  const Task task{.prompt = "Into {to}:", .format = Format::Csv, .column = "text"};
  EXPECT_EQ(prompt_of(answered(task, "to,text\nDutch,hi\n").records.at(0)), "Into Dutch:\n\nhi");
}

TEST(SheetRequest, WithoutAColumnTheModelGetsTheWholeRecord) {
  EXPECT_EQ(asked(table_task(""), "a;b;c\n1;;x, y\n"), Texts{"a: 1\nc: x, y"});
  EXPECT_EQ(asked(json_task(""), R"({"a": "\u8336"})"), Texts{R"({"a":"茶"})"});
}

TEST(SheetTable, FilesAsPeopleSaveThemGiveTheSameRequests) {
  const Texts files{
      "id,text\n1,\"café, bon\"\n2,\"a\nb\"\n",
      "\xEF\xBB\xBFid,text\r\n1,\"café, bon\"\r\n2,\"a\r\nb\"",
      "id;text\r1;café, bon\r2;\"a\rb\"\r",
      "id;text\r\n1;caf\xE9, bon\r\n2;\"a\nb\"\r\n;\r\n\r\n",
      utf16(u"id\ttext\r\n1\tcafé, bon\r\n2\t\"a\nb\"\r\n"),
      "sep=|\nid|text\n1|café, bon\n2|\"a\nb\"\n",
      "Text,\n,\n id , Text \n1, \"café, bon\"\n\n2,\"a\nb\",,\n",
      "text,note\n\"café, bon\"\n\"a\nb\",x\n",
      "text\ncafé, bon\n\"a\nb\"\n",
  };
  for (const std::string& file : files) {
    EXPECT_EQ(asked(table_task(), file), (Texts{"café, bon", "a\nb"})) << file;
  }
}

TEST(SheetTable, AnOldEncodingIsGuessedUnlessTheTaskNamesIt) {
  const std::string polish =
      "text\nZa\xBF\xF3\xB3\xE6 g\xEA\x9Cl\xB9 ja\x9F\xF1, poniewa\xBF jest ju\xBF p\xF3\x9Fno\n"
      "Ksi\xB9\xBFka le\xBFy na stole, a \x9Cwie\xBFy chleb mo\xBFna kupi\xE6 w sklepie\n";
  EXPECT_TRUE(asked(table_task(), polish).at(0).starts_with("Zażółć gęślą jaźń"));
  Task task = table_task();
  task.encoding = "koi8-r";
  EXPECT_EQ(asked(task, "text\n\xC4\xC1\n"), Texts{"да"});
}

TEST(SheetTable, TitlesAreToldFromAHeaderWithoutANamedColumn) {
  for (const char* title : {"Sales,\n", "Sales\n\n", "Sales,\nMay,\n,\n", ""}) {
    EXPECT_EQ(asked(table_task(""), title + "a,b\n1,2\n"s), Texts{"a: 1\nb: 2"}) << title;
  }
  EXPECT_EQ(asked(table_task(""), "text\nyes, do\nno, never\n"), (Texts{"yes, do", "no, never"}));
  EXPECT_EQ(asked(table_task(""), ",text\n0,x\n"), Texts{"0\ntext: x"});
}

TEST(SheetTable, NotesAboveTheHeaderAreTitles) {
  for (const char* note : {";;As of May\n", "House:;Elm\n"}) {
    EXPECT_EQ(asked(table_task(""), note + "a;b;c\n1;x;y\n"s), Texts{"a: 1\nb: x\nc: y"}) << note;
  }
}

TEST(SheetTable, ACellThatEqualsAMissingColumnIsNoHeader) {
  EXPECT_TRUE(has(failure_of(table_task(), "kind,body\nimage,a\ntext,b\ntext,c\n"), "no column"));
  EXPECT_EQ(asked(table_task(), "Made,May\n\nid,text\n1,a\n"), Texts{"a"});
}

TEST(SheetTable, ABadRowIsReportedAndTheOthersGoOn) {
  const std::string file =
      "id,text\n1,\"two\nlines\"\n2,\n3,a,b\n4,\"open\n5,\"closed\"\n6,x\0y\n7,\"last\n8,ok\n"s;
  EXPECT_EQ(asked(table_task(), file),
            (Texts{"two\nlines", "!4 text", "!5 ", "!6 ", "closed", "!8 ", "!9 ", "ok"}));
  EXPECT_EQ(asked(table_task(), "id\ttext\n1\t\"so, he said\n"), Texts{"\"so, he said"});
}

TEST(SheetTable, AnOpenQuoteHoldsBackOnlyALimitedAmount) {
  Reader reader(table_task(), false);
  reader.add("id,text\n1,\"open\n");
  const std::string row = "2," + std::string(9'997, 'x') + "\n";
  std::size_t requests = 0;
  for (std::size_t added = 1; added <= 300; ++added) {
    reader.add(row);
    while (const auto record = reader.next()) { requests += record->kind == Record::Kind::Request; }
    ASSERT_LE((added - requests) * row.size(), kRecordBytesMax);
  }
  EXPECT_EQ(requests, 300U);
}

TEST(SheetTable, TheSizeOfThePiecesChangesNothing) {
  std::string file = "id;text\r\n";
  for (int i = 0; i < 700; ++i) { file += "1;\"茶\r\n" + std::string(100, 'x') + "\"\r\n"; }
  const WholeFile whole = answered(table_task(), file);
  ASSERT_EQ(whole.records.size(), 700U);
  std::vector<std::string_view> pieces;
  for (std::size_t at = 0; at < file.size(); at += 7) {
    pieces.push_back(std::string_view(file).substr(at, 7));
  }
  const auto answer = [](const Record&) { return Answer{State::Done, "A", "m"}; };
  EXPECT_EQ(read_pieces(table_task(), pieces, answer).results, whole.results);
}

TEST(SheetFile, AUselessOneFailsWithItsCure) {
  EXPECT_TRUE(has(failure_of(table_task(), "PK\3\4....xl/workbook.xml"), "save the sheet as CSV"));
  EXPECT_TRUE(has(failure_of(lines_task(), "%PDF-1.7\n"), "its folder"));
  EXPECT_TRUE(has(failure_of(table_task(), "id,text\n1,\x01\x02\xFF\n"), "save the file as UTF-8"));
  EXPECT_TRUE(has(failure_of(table_task(), "id;review\n1;x\n"), "has: id, review"));
  EXPECT_TRUE(has(failure_of(table_task(), "text,text\n1,2\n"), "two columns"));
  EXPECT_TRUE(has(failure_of(table_task(), "id,text\n"), "no records"));
  EXPECT_TRUE(has(failure_of(lines_task(), " \n\n"), "no records"));
  EXPECT_TRUE(has(failure_of(json_task(), "[\n{\"text\": \"a\"}\n]"), "jq"));
}

TEST(SheetFile, ALineOverTheLimitIsOneBadRecord) {
  const WholeFile file = answered(lines_task(), std::string(kRecordBytesMax + 1, 'x') + "\nok\n");
  EXPECT_EQ(file.results, "[error: the record has more than 1 MB; split it]\nA\n");
}

TEST(SheetJson, FieldsAreFoundAndMissingOnesNamed) {
  EXPECT_EQ(
      asked(json_task(), "{\"Text\":\"a\"}\n\n{\"text\":5}\n{\"x\":1}\n{\"text\":null}\n{a\n"),
      (Texts{"a", "5", "!4 text", "!5 text", "!6 "}));
  EXPECT_EQ(asked(json_task("user.tags.1"), R"({"user":{"tags":["a","b"]}})"), Texts{"b"});
}

TEST(SheetResults, LinesStayOneForEachInputLine) {
  EXPECT_EQ(answered(lines_task(), "a\r\n\r\nb", "x\n\ny\x1b").results, "x y?\r\n\r\nx y?\r\n");
  EXPECT_EQ(answered(lines_task(), "a", Answer{}).results, "[error: unfinished]\n");
  EXPECT_EQ(answered(lines_task(), "a", Answer{State::CutOff, "Once"}).results,
            "Once [error: cut off]\n");
}

TEST(SheetResults, ATableKeepsItsCellsAndGainsColumnsWithFreeNames) {
  EXPECT_EQ(answered(table_task(), "Cars;\r\nModel;text\r\n 007 ;\"=1+1\"\r\n\r\nx;caf\xE9\r\n",
                     "=SUM(A1); \"x\"")
                .results,
            "\xEF\xBB\xBF"
            "Cars;\r\nModel;text;result;model_2;error\r\n"
            " 007 ;\"=1+1\";\"'=SUM(A1); \"\"x\"\"\";m;\r\n\r\n"
            "x;café;\"'=SUM(A1); \"\"x\"\"\";m;\r\n");
  EXPECT_EQ(answered(table_task(), "\"text\"\n\"a\"\n").results,
            "\"text\",\"result\",\"model\",\"error\"\n\"a\",\"A\",\"m\",\"\"\n");
}

TEST(SheetResults, RaggedRowsHaveTheirResultsInTheRightColumns) {
  const std::string results = answered(table_task(), "text,b\nx\nx,y,z\n\"x,y\n").results;
  EXPECT_TRUE(has(results, "\nx,,A,m,\n"));
  EXPECT_TRUE(has(results, "\nx,y,,,\"the row has 3 cells"));
  EXPECT_TRUE(has(results, "quotes\",z\n\"\"\"x\",y,,,\"a cell begins"));
  EXPECT_EQ(answered(table_task(), "text\na, b\n").results,
            "text,result,model,error\n\"a, b\",A,m,\n");
}

TEST(SheetResults, ASchemasPropertiesBecomeColumns) {
  Task task = table_task();
  task.schema = R"({"properties":{"text":{},"price":{},"tags":{},"note":{}}})";
  const std::string head = "text,text_2,price,tags,note,model,error\n";
  EXPECT_EQ(answered(task, "text\na\n", R"({"price": -0.7, "text": "@b", "tags": [1]})").results,
            head + "a,'@b,-0.7,[1],,m,\n");
  EXPECT_EQ(answered(task, "text\na\n", "Sure").results,
            head + "a,,,,,m,the answer is not JSON: Sure\n");
  EXPECT_EQ(answered(task, "text\na\n", Answer{State::CutOff, "{", "m"}).results,
            head + "a,,,,,m,cut off: {\n");
}

TEST(SheetResults, JsonLinesKeepTheirFieldsByteForByte) {
  Task task = json_task();
  task.schema = "{}";
  EXPECT_EQ(answered(task, "{\"text\": \"a\", \"result\": 1.10}\n\n", "{\n\"n\": 1}").results,
            R"({"text": "a", "result": 1.10,"result_2":{"n":1},"model":"m","error":null})"
            "\n\n");
  EXPECT_TRUE(answered(task, "oops\n")
                  .results.starts_with(
                      R"({"input":"oops","result":null,"model":null,"error":"the line is not)"));
}

TEST(SheetResults, LabelsComeOutBare) {
  const Task task{.prompt = "P", .labels = {"Ja", "Nö"}};
  EXPECT_EQ(answered(task, "a", "\"N\\u00f6\"\n").results, "Nö\n");
  EXPECT_EQ(answered(task, "a", "ja").results, "Ja\n");
  EXPECT_EQ(answered(task, "a", Answer{State::CutOff, "\"Ja\"\n \n ", "m"}).results, "Ja\n");
  EXPECT_EQ(answered(task, "a", "Jein").results,
            "[error: the answer is none of the labels: Jein]\n");
}

TEST(SheetResults, AnswersAreReadFromResultLines) {
  const Answer cut = answer_of_result_line(
      R"({"response":{"body":{"model":"m","choices":[{"message":{"content":"x"},)"
      R"("finish_reason":"length"}]}},"error":null})");
  EXPECT_EQ(cut.state, State::CutOff);
  EXPECT_EQ(cut.text + cut.model, "xm");
  EXPECT_EQ(answer_of_result_line(R"({"response":{"body":{"error":{"message":"a"}}}})").text, "a");
  EXPECT_EQ(answer_of_result_line(R"({"response":null,"error":{"message":"b"}})").text, "b");
  EXPECT_EQ(answer_of_result_line("<html>").state, State::Failed);
}

}  // namespace
}  // namespace murmur::sheet
