#include "api/batches/upload_form.h"

#include <gtest/gtest.h>

#include <string>

namespace murmur::openai {
namespace {

std::string form_part(const std::string& parameters, const std::string& content) {
  return "--xyz\r\nContent-Disposition: form-data; " + parameters + "\r\n\r\n" + content + "\r\n";
}
std::string form_field(const std::string& name, const std::string& value) {
  return form_part("name=\"" + name + "\"", value);
}

struct Uploaded {
  std::string content;
  UploadFields fields;
  ApiError error{.status = 200};
};

Uploaded upload_of(std::string_view body, std::size_t piece_bytes = 4096) {
  UploadForm form("xyz", 100);
  Uploaded uploaded;
  for (std::size_t at = 0; at < body.size(); at += piece_bytes) {
    uploaded.content += form.add(body.substr(at, piece_bytes));
  }
  form.finish();
  uploaded.fields = form.fields();
  uploaded.error = form.error().value_or(uploaded.error);
  return uploaded;
}

TEST(FormBoundary, IsReadWithAndWithoutQuotes) {
  EXPECT_EQ(form_boundary("multipart/form-data; boundary=aB"), "aB");
  EXPECT_EQ(form_boundary(R"(Multipart/Form-Data;charset=utf-8; Boundary="a;b")"), "a;b");
  EXPECT_EQ(form_boundary("multipart/form-data"), std::nullopt);
  EXPECT_EQ(form_boundary("application/json; boundary=a"), std::nullopt);
}

TEST(UploadForm, KeepsEveryByteOfTheFileInPiecesOfAnySize) {
  const std::string content = std::string("\r\n--xy\r\n\r\n--xyy --xyz\n--xyz") + '\0' + "\r\n";
  const std::string body = "preamble\r\n" + form_field("file", content) +
                           form_field("other", std::string(9000, 'x')) +
                           form_field("expires_after[anchor]", "created_at") +
                           form_field("expires_after[seconds]", "7200") +
                           form_field("purpose", "batch") + "--xyz--\r\nepilogue";
  for (const std::size_t piece_bytes : {1U, 2U, 5U, 7U, 100'000U}) {
    const Uploaded uploaded = upload_of(body, piece_bytes);
    EXPECT_EQ(uploaded.error.message, "");
    EXPECT_EQ(uploaded.content, content);
    EXPECT_EQ(uploaded.fields.bytes, content.size());
    EXPECT_EQ(uploaded.fields.keep_seconds, 7200);
  }
}

TEST(UploadForm, ReadsTheNamesThatClientsWrite) {
  const auto name_in = [](const std::string& parameters) {
    return upload_of(form_part(parameters, "x") + "--xyz--").fields.filename;
  };
  EXPECT_EQ(name_in(R"(filename="a; name=\"b\".csv"; name="file")"), R"(a; name="b".csv)");
  EXPECT_EQ(name_in(R"(name="file"; filename="C:\data\图.txt")"), R"(C:\data\图.txt)");
  EXPECT_EQ(name_in("name=file; filename=x; filename*=utf-8''%C3%A4%0A.txt"), "ä?.txt");
  EXPECT_EQ(name_in("name=file"), "file");
}

TEST(UploadForm, AnErrorNamesItsField) {
  const std::string file = form_field("file", "x");
  const std::string purpose = form_field("purpose", "batch");
  const auto param_of = [](const std::string& parts) {
    return upload_of(parts + "--xyz--").error.param;
  };
  EXPECT_EQ(param_of(purpose), "file");
  EXPECT_EQ(param_of(purpose + file + file), "file");
  EXPECT_EQ(param_of(purpose + form_field("file", "")), "file");
  EXPECT_EQ(param_of(file), "purpose");
  EXPECT_EQ(param_of(file + form_field("purpose", "fine-tune")), "purpose");
  EXPECT_EQ(param_of(purpose + file + form_field("expires_after[seconds]", "9")), "expires_after");
  EXPECT_EQ(param_of(purpose + file + form_field("expires_after", "3600")), "expires_after");
}

TEST(UploadForm, RefusesAFormThatIsCutOffMalformedOrTooLarge) {
  const std::string purpose = form_field("purpose", "batch");
  const std::string start = purpose + form_field("file", std::string(100, 'x'));
  EXPECT_EQ(upload_of(start + "--xyz--").error.status, 200U);
  EXPECT_EQ(upload_of(start).error.status, 400U);
  EXPECT_EQ(upload_of(start + "--xyz\r\n\r\nno name\r\n--xyz--").error.status, 400U);
  EXPECT_EQ(upload_of(start + form_field(std::string(9000, 'n'), "") + "--xyz--").error.status,
            400U);
  EXPECT_EQ(upload_of(purpose + form_field("file", std::string(101, 'x')) + "--xyz--").error.status,
            413U);
}

}  // namespace
}  // namespace murmur::openai
