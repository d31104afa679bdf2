#include "server/jobs/service_tap.h"

#include <vector>

namespace murmur::http {
namespace {

/// Returns the node whose generation is the answer. A run's end has that generation's timings.
std::string writer_in(const moa::RunTrace& trace, const prompt::GenerationEnd& end) {
  std::string writer;
  const auto look_in = [&](const std::vector<moa::ProposalTrace>& generations) {
    for (const moa::ProposalTrace& it : generations) {
      if (moa::is_usable(it) && it.model == end.model && it.timings.ttft == end.timings.ttft &&
          it.timings.service_time == end.timings.service_time) {
        writer = it.node;
      }
    }
  };
  for (const moa::LayerTrace& layer : trace.layers) { look_in(layer.proposals); }
  look_in(trace.aggregations);
  return writer;
}

}  // namespace

void ServiceTap::begin(ReplySink& sink) {
  sink_ = &sink;
  hides_trace_ = false;
  end_.reset();
  failure_.reset();
  writer_.clear();
}

RequestId ServiceTap::submit_prompt(prompt::ChatGeneration chat, moa::Plan plan, ReplySink& sink) {
  begin(sink);
  plan.background = background_;
  if (background_ && plan.trace == moa::TraceLevel::Off) {
    plan.trace = moa::TraceLevel::Final;
    hides_trace_ = true;
  }
  if (background_ && background_->members.size() == 1) { writer_ = background_->members.front(); }
  return service_.submit_prompt(std::move(chat), std::move(plan), *this);
}

RequestId ServiceTap::submit_plain(prompt::PlainGeneration plain, ReplySink& sink) {
  begin(sink);
  plain.is_background = background_.has_value();
  writer_ = service_.status().node;
  return service_.submit_plain(std::move(plain), *this);
}

void ServiceTap::on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                        const moa::RunTrace* trace) {
  if (const auto* const failure = std::get_if<Failure>(&end)) {
    failure_ = failure->kind;
  } else {
    const prompt::GenerationEnd& done = end_.emplace(std::get<prompt::GenerationEnd>(end));
    std::string writer = trace != nullptr ? writer_in(*trace, done) : "";
    if (!writer.empty()) { writer_ = std::move(writer); }
  }
  sink_->on_end(end, hides_trace_ ? nullptr : trace);  // this may submit the next request
}

}  // namespace murmur::http
