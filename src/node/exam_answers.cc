#include "node/exam_answers.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/hash.h"

namespace murmur::node {
namespace {

/// Returns equal numbers for equal questions; nothing for one that no exam asks.
std::optional<std::uint64_t> exam_key(const prompt::ChatGeneration& question) {
  const prompt::Sampling& sampling = question.sampling;
  const prompt::Conversation& messages = *question.prompt.conversation;
  const bool is_plain = messages.size() == 1 && messages.front().role == prompt::Role::User &&
                        messages.front().fields.empty() && !question.prompt.proposals &&
                        !question.form && sampling.stop.empty() && sampling.sampler_fields.empty();
  if (!is_plain || sampling.temperature != 0.0) { return std::nullopt; }
  TraceHash hash;
  hash.add(messages.front().content);
  hash.add(sampling.max_tokens.value_or(0));
  hash.add(sampling.template_fields);
  return hash.value();
}

}  // namespace

const ExamAnswers::Kept* ExamAnswers::find(const prompt::ChatGeneration& question) const {
  const std::optional<std::uint64_t> key = exam_key(question);
  const auto found = key ? kept_.find(*key) : kept_.end();
  return found == kept_.end() ? nullptr : &found->second;
}

std::variant<JobId, Failure> ExamAnswers::start(Instant now, JobOwner owner,
                                                prompt::ChatGeneration question, Effects& out) {
  const std::optional<std::uint64_t> key = exam_key(question);
  if (std::ranges::any_of(open_, [&](const auto& it) { return it.second.question == key; })) {
    return no_spare_time();
  }
  auto started = dispatcher_.start_spare(now, owner, std::move(question), out);
  if (const auto* job = std::get_if<JobId>(&started); job != nullptr && key) {
    open_.emplace(*job, Open{*key});
  }
  return started;
}

void ExamAnswers::add(JobId job, const prompt::Delta& delta) {
  const auto found = open_.find(job);
  if (found == open_.end()) { return; }
  found->second.text += delta.text;
  if (found->second.text.size() > kBytesMax) { open_.erase(found); }
}

void ExamAnswers::keep(JobId job, prompt::GenerationEnd end, const std::string& model) {
  auto open = open_.extract(job);
  if (!open) { return; }
  const std::size_t bytes = sizeof(Kept) + open.mapped().text.size();
  if (bytes_ + bytes > kBytesMax) { return; }
  bytes_ += bytes;
  end.model = model;
  kept_.emplace(open.mapped().question, Kept{std::move(open.mapped().text), std::move(end)});
}

void ExamAnswers::forget() {
  open_.clear();
  kept_.clear();
  bytes_ = 0;
}

}  // namespace murmur::node
