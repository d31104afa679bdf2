#include "cli/batch/batch_client.h"

#include <algorithm>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <chrono>
#include <filesystem>
#include <utility>

#include "api/json/json_members.h"
#include "api/json/json_writer.h"
#include "base/text.h"
#include "cli/ask/node_request.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/units.h"

namespace murmur::cli {
namespace {

constexpr auto kBatchMemberFields = [](auto& member, const auto& field) {
  field("name", member.name);
  field("display_name", member.display_name);
  field("model", member.model);
  field("lines", member.lines);
  field("state", member.state);
  field("reason", member.reason);
  field("agreed", member.agreed);
  field("compared", member.compared);
};

constexpr auto kBatchErrorFields = [](auto& error, const auto& field) {
  field("line", error.line);
  field("message", error.message);
};

std::string batch_member_name(const openai::BatchMember& member) {
  return one_line(member.display_name.empty() ? member.name : member.display_name);
}

std::string percent_of_batch(const BatchStatus& batch, const openai::BatchMember& member) {
  std::uint64_t all = 0;
  for (const openai::BatchMember& other : batch.progress.members) { all += other.lines; }
  return std::to_string(all == 0 ? 0 : (member.lines * 100 + all / 2) / all) + "%";
}

std::string batch_member_state(const BatchStatus& batch, const openai::BatchMember& member) {
  const bool is_tested = member.state == "left_out" || member.state == "sampling";
  if (member.state == "working" || (batch.has_ended() && !is_tested)) { return {}; }
  std::string text = member.state == "left_out" ? "left out" : member.state;
  if (batch.has_ended() && member.state == "sampling") {
    text = "its sample was not complete";
  } else if (!member.reason.empty()) {
    text += ": " + member.reason;
  }
  if (is_tested && member.compared > 0) {
    text += " (" + std::to_string(member.agreed) + " of " + std::to_string(member.compared) +
            " answers agree)";
  }
  return text;
}

}  // namespace

bool BatchStatus::has_ended() const {
  return status == "completed" || status == "failed" || status == "expired" ||
         status == "cancelled";
}

BatchStatus read_batch_status(const openai::Field& object) {
  BatchStatus batch;
  const openai::MemberReader field{object};
  field("id", batch.id);
  field("status", batch.status);
  field("input_file_id", batch.input_file_id);
  field("output_file_id", batch.output_file_id);
  field("error_file_id", batch.error_file_id);
  batch.created_at =
      static_cast<std::int64_t>(object["created_at"].whole_number(0, 1ULL << 40U).value_or(0));
  openai::MemberReader{object["metadata"]}(kFingerprintKey, batch.fingerprint);
  openai::MemberReader{object["errors"]}("data", batch.errors, kBatchErrorFields);
  const openai::MemberReader count{object["request_counts"]};
  count("total", batch.total);
  count("completed", batch.completed);
  count("failed", batch.failed);
  const openai::MemberReader own{object["murmur"]};
  own("filename", batch.filename);
  own("lines_per_second", batch.progress.lines_per_second);
  own("trouble", batch.progress.trouble);
  own("members", batch.progress.members, kBatchMemberFields);
  batch.progress.seconds_left = own.from["seconds_left"].if_number();
  if (own.from["task"].exists()) { batch.task = own.from["task"].json(); }
  return batch;
}

std::string batch_progress_text(const BatchStatus& batch) {
  if (batch.status == "validating") { return "the node checks the file"; }
  std::string text =
      std::to_string(batch.completed) + " of " + std::to_string(batch.total) + " done";
  if (batch.failed > 0) { text += ", " + std::to_string(batch.failed) + " failed"; }
  if (batch.status != "in_progress") { return text; }
  const double rate = batch.progress.lines_per_second;
  if (rate > 0) {
    text += ", " + (rate < 1 ? rate_text(rate * 60) + " a minute" : rate_text(rate) + " a second");
  }
  if (const auto left = batch.progress.seconds_left) {
    text += ", " + rough_time_text(*left) + " left";
  }
  return text;
}

std::string batch_shares_text(const BatchStatus& batch) {
  std::string text;
  for (const openai::BatchMember& member : batch.progress.members) {
    if (member.lines == 0) { continue; }
    text += (text.empty() ? "" : ", ") + batch_member_name(member) + " " +
            percent_of_batch(batch, member);
  }
  return text;
}

std::vector<std::string> batch_member_lines(const BatchStatus& batch) {
  std::size_t name_columns = 0;
  std::size_t model_columns = 0;
  for (const openai::BatchMember& member : batch.progress.members) {
    name_columns = std::max(name_columns, display_width(batch_member_name(member)));
    model_columns = std::max(model_columns, display_width(one_line(member.model)));
  }
  std::vector<std::string> lines;
  for (const openai::BatchMember& member : batch.progress.members) {
    const std::string state = batch_member_state(batch, member);
    lines.push_back("  " + pad_right(batch_member_name(member), name_columns) + "  " +
                    pad_right(one_line(member.model), model_columns) +
                    pad_left(std::to_string(member.lines), 7) +
                    pad_left(percent_of_batch(batch, member), 6) +
                    (state.empty() ? "" : "  " + one_line(state)));
  }
  return lines;
}

std::vector<std::string> batch_notices(const BatchStatus& batch) {
  std::vector<std::string> notices;
  if (!batch.progress.trouble.empty()) { notices.push_back(one_line(batch.progress.trouble)); }
  for (const openai::BatchMember& member : batch.progress.members) {
    const std::string name = batch_member_name(member);
    if (member.state == "left_out") {
      notices.push_back(name + " is " + one_line(batch_member_state(batch, member)));
    } else if (member.state == "sampling") {
      notices.push_back(name +
                        " takes part if a sample shows that it agrees with the best model; with "
                        "--models any it does at once");
    }
  }
  return notices;
}

std::string batch_table(const std::vector<BatchStatus>& batches, std::int64_t now,
                        std::size_t columns) {
  constexpr Table::Align kRight = Table::Align::Right;  // such a column is never cut
  Table table({{"ID", kRight},
               {"STATUS"},
               {"DONE", kRight},
               {"FAILED", kRight},
               {"AGE", kRight},
               {"FILE"},
               {"PROMPT"}});
  for (const BatchStatus& batch : batches) {
    openai::JsonReader task(batch.task, {.depth = 64, .values = 100'000});
    std::string status = batch.status;
    std::ranges::replace(status, '_', ' ');
    table.add(
        {batch.id, status, std::to_string(batch.completed) + "/" + std::to_string(batch.total),
         std::to_string(batch.failed), rough_time_text(static_cast<double>(now - batch.created_at)),
         batch.filename, cut_end(one_line(task.root()["prompt"].text().value_or("")), 40)});
  }
  return table.render(columns);
}

namespace {

template <class T>
using BatchReply = BatchClient::Reply<T>;

/// Enough for a device to boot and load its model.
constexpr std::chrono::minutes kRestartPatience{10};
constexpr openai::JsonReader::Limits kBatchReplyLimits{.depth = 80, .values = 1U << 22U};

std::string in_target(const std::string& id) {
  return boost::urls::encode(id, boost::urls::unreserved_chars);
}

std::string batch_target(const std::string& id) { return "/v1/batches/" + in_target(id); }

BatchReply<BatchStatus> status_in(const BatchReply<std::string>& body) {
  if (!body) { return body.error(); }
  openai::JsonReader json(*body, kBatchReplyLimits);
  BatchStatus batch = read_batch_status(json.root());
  if (batch.id.empty()) { return AskFailure{"the node's reply is not a batch"}; }
  return batch;
}

/// Returns whether a node that stops or starts, or a proxy before it, fails in this way.
bool may_pass(const AskFailure& failure) {
  return failure.unreachable || failure.status == 429 ||
         (failure.status >= 502 && failure.status <= 504);
}

std::string uploaded_name(const std::string& path) {
  constexpr std::size_t kBytesMax = 200;
  const std::filesystem::path normal = std::filesystem::path(path).lexically_normal();
  std::string name =
      one_line((normal.has_filename() ? normal : normal.parent_path()).filename().string());
  std::ranges::replace_if(
      name, [](char letter) { return letter == '"' || letter == '\\'; }, '_');
  return name.empty() ? "input" : std::string(utf8_prefix(name, kBytesMax));
}

}  // namespace

BatchClient::BatchClient(AskPlace place, NodeAddress node,
                         std::function<void(const std::string&)> note)
    : place_(place),
      node_(std::move(node)),
      client_(client_of(place.context, node_, {.silence = kOperationPatience})),
      note_(std::move(note)) {}

BatchReply<std::string> BatchClient::call_once(const net::HttpRequest& request,
                                               const net::HttpTransfer& transfer) {
  if (place_.interrupt.raised()) { return AskFailure{"interrupted"}; }
  Result<net::HttpResponse> response =
      run_exchange(place_, client_, client_.transfer(with_key(request, node_), transfer));
  if (!response) { return AskFailure{response.error().message, !place_.interrupt.raised()}; }
  if (response->status != 200) {
    return AskFailure{refusal_text(*response), false, response->status};
  }
  has_answered_ = true;
  return {boost::system::in_place_value, std::move(response->body)};
}

BatchReply<std::string> BatchClient::patiently(const std::function<Reply<std::string>()>& call) {
  Reply<std::string> reply = call();
  if (reply || !has_answered_ || !may_pass(reply.error())) { return reply; }
  note_("waiting up to " + std::to_string(kRestartPatience.count()) +
        " minutes for the node: " + reply.error().message);
  const auto end = std::chrono::steady_clock::now() + kRestartPatience;
  while (!reply && may_pass(reply.error()) && std::chrono::steady_clock::now() < end) {
    pause(place_, std::chrono::milliseconds(500));
    reply = call();
  }
  if (reply) { note_("the node is back"); }
  return reply;
}

BatchReply<std::vector<BatchStatus>> BatchClient::list(
    const std::function<bool(const BatchStatus&)>& is_last) {
  constexpr std::size_t kPagesMax = 1000;
  std::vector<BatchStatus> batches;
  for (std::size_t pages = 0; pages < kPagesMax; ++pages) {
    const std::string after = batches.empty() ? "" : "&after=" + in_target(batches.back().id);
    const Reply<std::string> page =
        patiently([&] { return call_once({.target = "/v1/batches?limit=100" + after}); });
    if (!page && page.error().status == 404) {
      return AskFailure{"this node has no batches; upgrade it, and start it again"};
    }
    if (!page) { return page.error(); }
    openai::JsonReader json(*page, kBatchReplyLimits);
    const openai::Field data = json.root()["data"];
    why_unlisted_ = json.root().child("murmur").child("unlisted").if_text().value_or("");
    for (const openai::Field& item : data.items(data.size())) {
      batches.push_back(read_batch_status(item));
      if (is_last(batches.back())) { return batches; }
    }
    if (data.size() == 0 || json.root()["has_more"].boolean() != true) { break; }
  }
  return batches;
}

BatchReply<BatchStatus> BatchClient::get(const std::string& id) {
  return status_in(patiently([&] { return call_once({.target = batch_target(id)}); }));
}

BatchReply<std::string> BatchClient::upload(const BatchInput& input) {
  // A file cannot contain its own hash.
  const std::string boundary = "murmur" + input.fingerprint;
  const std::string part = "--" + boundary + "\r\nContent-Disposition: form-data; name=";
  const std::string ending = "\r\n--" + boundary + "--\r\n";
  const net::HttpRequest request{
      .method = "POST",
      .target = "/v1/files",
      .headers = {{"Content-Type", "multipart/form-data; boundary=" + boundary}},
      .body = part + "\"purpose\"\r\n\r\n" + (input.task ? "user_data" : "batch") + "\r\n" + part +
              "\"file\"; filename=\"" + uploaded_name(input.name) + "\"\r\n\r\n"};
  std::optional<Error> unread;
  const auto read_more = [&](std::size_t offset) -> std::string {
    if (offset >= input.file.size()) { return ending.substr(offset - input.file.size()); }
    Result<std::string> piece = input.file.piece_at(offset);
    if (!piece) { unread = piece.error(); }
    return piece ? *std::move(piece) : std::string();
  };
  Reply<std::string> reply = call_once(request, {input.file.size() + ending.size(), read_more});
  if (unread) { return AskFailure{unread->message}; }
  if (!reply) { return reply; }
  openai::JsonReader json(*reply, kBatchReplyLimits);
  return {boost::system::in_place_value, json.root()["id"].text().value_or("")};
}

BatchReply<BatchStatus> BatchClient::create(const BatchInput& input, const std::string& models) {
  const Reply<std::string> file_id = upload(input);
  if (!file_id) { return file_id.error(); }
  openai::JsonWriter out;
  out.begin_object().member("input_file_id", *file_id).member("endpoint", input.endpoint);
  out.member("completion_window", "720h");  // a household may need more than a day
  out.key("metadata").begin_object().member(kFingerprintKey, input.fingerprint).end_object();
  out.key("murmur").begin_object().member("models", models);
  if (input.task) { out.key("task").raw(task_json(*input.task)); }
  // The client repeats a request on a connection that the node has just closed, but never on a new
  // one. A second batch would do each line twice.
  client_ = client_of(place_.context, node_, {.silence = kOperationPatience});
  Reply<BatchStatus> batch = status_in(call_once(
      {.method = "POST", .target = "/v1/batches", .body = out.end_object().end_object().take()}));
  if (!batch && batch.error().status != 0) {
    (void)call_once({.method = "DELETE", .target = "/v1/files/" + in_target(*file_id)});
  }
  return batch;
}

BatchReply<BatchStatus> BatchClient::cancel(const std::string& id) {
  return status_in(call_once(owner_post(batch_target(id) + "/cancel")));
}

BatchReply<std::vector<std::string>> BatchClient::remove(const std::string& id) {
  const Reply<BatchStatus> batch = get(id);
  const Reply<std::string> reply = call_once({.method = "DELETE", .target = batch_target(id)});
  if (!reply) { return reply.error(); }
  // The node keeps a file of request lines, because programs use theirs again. This command does
  // not.
  if (batch && batch->task.empty() && !batch->fingerprint.empty()) {
    (void)call_once({.method = "DELETE", .target = "/v1/files/" + in_target(batch->input_file_id)});
  }
  openai::JsonReader json(*reply, kBatchReplyLimits);
  const openai::Field listed = json.root()["murmur"].child("remains");
  std::vector<std::string> remains;
  for (const openai::Field& it : listed.items(listed.size())) {
    remains.emplace_back(it.text().value_or(""));
  }
  return remains;
}

BatchReply<LargeFile> BatchClient::download(const std::string& target) {
  Result<LargeFile> file = LargeFile::temporary();
  if (!file) { return AskFailure{file.error().message}; }
  Result<void> written;
  const auto keep = [&](std::string_view bytes) {
    if (written) { written = file->append(bytes); }
  };
  const Reply<std::string> reply = patiently([&] {
    file->clear();
    return call_once({.target = target}, {.on_bytes = keep});
  });
  if (!written) { return AskFailure{written.error().message}; }
  if (!reply) { return reply.error(); }
  return *std::move(file);
}

BatchReply<LargeFile> BatchClient::results(const std::string& id) {
  return download(batch_target(id) + "/results");
}

BatchReply<LargeFile> BatchClient::file_content(const std::string& file_id) {
  return download("/v1/files/" + in_target(file_id) + "/content");
}

}  // namespace murmur::cli
