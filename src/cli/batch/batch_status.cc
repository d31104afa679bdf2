#include "cli/batch/batch_status.h"

#include <algorithm>

#include "api/json/json_members.h"
#include "cli/terminal/table.h"
#include "cli/terminal/text_width.h"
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

/// Returns a time in whole seconds, because an estimate is no more exact.
std::string rough_time_text(double seconds) {
  constexpr double kYear = 365 * 24 * 3600.0;
  if (seconds < 119) { return decimal(std::max(seconds, 1.0), 0) + " s"; }
  return seconds_text(from_seconds(std::clamp(seconds, 120.0, kYear)));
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

}  // namespace murmur::cli
