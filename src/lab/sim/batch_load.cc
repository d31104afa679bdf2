#include "lab/sim/batch_load.h"

#include "base/rng.h"

namespace murmur::sim {
namespace {

constexpr std::uint32_t kLineBytes = 400;

Rng chance_of_line(batch::BatchId batch, batch::LineNumber line) {
  return Rng((batch.value << 32U) | line);
}

}  // namespace

Habit BatchLoad::habit_of(const std::string& model) const {
  return habits[(std::stoul(model.substr(model.find('-') + 1)) - 1) % habits.size()];
}

batch::BatchOpened StoredBatch::opened(Instant now) const {
  batch::BatchOpened opened{.batch = id,
                            .models = plan->models,
                            .lines_left = plan->lines - static_cast<std::uint32_t>(results.size()),
                            .last_line = 2 * plan->lines,
                            .time_left = plan->expires_at - now,
                            .client = ClientId{id.value % 2},
                            .memory = memory};
  for (const auto& [line, stored] : results) {
    if (!stored.result.error) { opened.shares.push_back({stored.member, stored.result.model, 1}); }
  }
  return opened;
}

batch::LinesRead StoredBatch::read(const batch::ReadLines& order) const {
  batch::LinesRead read{id, {}};
  for (batch::LineNumber line = order.after / 2 * 2 + 2; line <= 2 * plan->lines; line += 2) {
    const std::size_t count = read.lines.size();
    if (count >= order.count_max || count * kLineBytes >= order.bytes_max) { break; }
    if (results.contains(line)) { continue; }
    const double chance = chance_of_line(id, line).split().uniform01();
    const batch::Reach reach = chance < plan->own_share ? batch::Reach::OwnModel
                               : chance < plan->own_share + plan->all_share
                                   ? batch::Reach::AllMembers
                                   : batch::Reach::OneMember;
    read.lines.push_back({line, kLineBytes, reach});
  }
  return read;
}

std::string StoredBatch::answer(batch::LineNumber line, Habit habit,
                                const std::string& model) const {
  if (habit == Habit::Random) { return model + std::to_string(line); }
  return habit == Habit::Right && chance_of_line(id, line).below(5) == 0 ? "rare" : "usual";
}

}  // namespace murmur::sim
