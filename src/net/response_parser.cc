#include "net/response_parser.h"

#include <boost/beast/core/string.hpp>
#include <boost/beast/http/field.hpp>
#include <boost/none.hpp>
#include <boost/system/errc.hpp>
#include <utility>

#include "node/wire/load.h"

namespace murmur::net {
namespace {

constexpr std::string_view kDone = "[DONE]";

bool is_stream_of(std::string_view wanted, const ResponseHead& head) {
  const bool is_success = head.status >= 200 && head.status < 300;
  const std::string_view type = std::string_view(head.content_type).substr(0, wanted.size());
  return is_success &&
         boost::beast::iequals({type.data(), type.size()}, {wanted.data(), wanted.size()});
}

}  // namespace

ResponseBody::ResponseBody(std::size_t bytes_max, HttpClient::OnNamedEvent on_event,
                           HttpClient::OnHead on_head)
    : bytes_max_(bytes_max),
      on_event_(std::move(on_event)),
      on_head_(std::move(on_head)),
      take_event_([this](std::string_view data) { take_event(data); }) {}

void ResponseBody::begin(const ResponseHead& head) {
  is_passed_on_ = on_bytes_ && head.status == 200;
  is_event_stream_ = on_event_ && is_stream_of("text/event-stream", head);
  is_line_stream_ = on_event_ && is_stream_of("application/x-ndjson", head);
  if (on_head_) { on_head_(head); }
}

bool ResponseBody::take(std::string_view bytes) {
  if (is_passed_on_) {
    on_bytes_(bytes);
  } else if (is_event_stream_) {
    const auto fed = events_.feed(bytes, take_event_);
    if (!fed) { error_ = fed.error().message; }
  } else if (bytes.size() > bytes_max_ - text_.size()) {
    error_ = "the answer is longer than " + std::to_string(bytes_max_) + " bytes";
  } else {
    text_ += bytes;
    if (is_line_stream_) { take_lines(text_.size() - bytes.size()); }
  }
  return error_.empty() && !refused_;
}

void ResponseBody::take_lines(std::size_t first_new_byte) {
  std::size_t begin = 0;
  for (std::size_t end = text_.find('\n', first_new_byte); end != std::string::npos;
       end = text_.find('\n', begin)) {
    const std::string_view line = std::string_view(text_).substr(begin, end - begin);
    if (line.find_first_not_of(" \r") != std::string_view::npos) { take_event(line); }
    begin = end + 1;
  }
  text_.erase(0, begin);
}

void ResponseBody::take_event(std::string_view data) {
  if (refused_ || done_) { return; }
  done_ = data == kDone;
  refused_ = !on_event_(events_.event_name(), data);
}

namespace {

namespace http = boost::beast::http;

constexpr std::uint32_t kHeaderBytesMax = 16U << 10U;

}  // namespace

ResponseParser::ResponseParser(ResponseBody& body) : body_(body) {
  eager(true);
  header_limit(kHeaderBytesMax);
  basic_parser::body_limit(boost::none);  // ResponseBody has a limit of its own
}

void ResponseParser::on_response_impl(int status, Text, int, Code&) {
  head_.status = static_cast<unsigned>(status);
}

void ResponseParser::on_field_impl(http::field name, Text written, Text value, Code&) {
  if (name == http::field::content_type) { head_.content_type.assign(value.data(), value.size()); }
  if (name == http::field::retry_after) { head_.retry_after.assign(value.data(), value.size()); }
  if (boost::beast::iequals(written, {wire::kLoadHeader.data(), wire::kLoadHeader.size()})) {
    head_.load.assign(value.data(), value.size());
  }
}

void ResponseParser::on_header_impl(Code&) {
  if (!is_interim()) { body_.begin(head_); }
}

std::size_t ResponseParser::on_body_impl(Text bytes, Code& ec) {
  const bool go_on = body_.take({bytes.data(), bytes.size()});
  if (!go_on) { ec = make_error_code(boost::system::errc::operation_canceled); }
  return bytes.size();
}

std::size_t ResponseParser::on_chunk_body_impl(std::uint64_t, Text bytes, Code& ec) {
  return on_body_impl(bytes, ec);
}

}  // namespace murmur::net
