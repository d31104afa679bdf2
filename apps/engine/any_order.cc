#include "any_order.h"

#include <common.h>

#include <algorithm>

namespace murmur {
namespace {

/// A grammar has a rule for each set of members that may have been written, so it can remember
/// only a few. Further optional members may repeat, and further required ones keep their order.
struct MemberGroups {
  explicit MemberGroups(const std::vector<AnyOrder::Member>& members) {
    constexpr std::size_t kRememberedMax = 6;
    for (const AnyOrder::Member& it : members) {
      if (it.is_required) { in_order.push_back(it.rule); }
    }
    if (in_order.size() <= kRememberedMax) { remembered.swap(in_order); }
    required = (1U << remembered.size()) - 1;
    const std::size_t most = in_order.empty() ? kRememberedMax : kRememberedMax / 2;
    for (const AnyOrder::Member& it : members) {
      if (it.is_required) { continue; }
      (it.may_repeat || remembered.size() == most ? repeatable : remembered).push_back(it.rule);
    }
  }

  std::vector<std::string> remembered;
  unsigned required = 0;  ///< a bit for each of those that are
  std::vector<std::string> in_order;
  std::vector<std::string> repeatable;
};

}  // namespace

std::string AnyOrder::list_of(const std::vector<Member>& members, const std::string& separator) {
  const MemberGroups groups(members);
  const std::string name = new_name();
  const auto after = [&](unsigned written, std::size_t next) {
    return name + "-" + std::to_string(written) + "-" + std::to_string(next);
  };
  const auto rest = [&](unsigned written, std::size_t next, const std::string& before) {
    std::vector<std::string> ways;
    for (unsigned i = 0; i < groups.remembered.size(); ++i) {
      if ((written >> i & 1U) != 0) { continue; }
      ways.push_back(groups.remembered[i] + " " + after(written | 1U << i, next));
    }
    for (const std::string& it : groups.repeatable) {
      ways.push_back(it + " " + after(written, next));
    }
    const bool has_more = next < groups.in_order.size();
    if (has_more) { ways.push_back(groups.in_order[next] + " " + after(written, next + 1)); }
    const bool may_end = !has_more && (written & groups.required) == groups.required;
    return ways.empty() ? R"("")"
                        : "(" + before + " (" + string_join(ways, " | ") + (may_end ? "))?" : "))");
  };
  for (std::size_t next = 0; next <= groups.in_order.size(); ++next) {
    for (unsigned written = 0; written < 1U << groups.remembered.size(); ++written) {
      builder_.add_rule(after(written, next), rest(written, next, separator));
    }
  }
  return rest(0, 0, "");
}

std::string AnyOrder::object_of(const common_chat_schema_object& object) {
  std::vector<Member> members;
  for (const common_chat_schema_property& it : object.properties) {
    const std::string key = gbnf_format_literal(common_json(it.name).dump());
    const std::string member = key + R"( space ":" space )" + value_of(*it.schema);
    members.push_back({builder_.add_rule(new_name(), member), it.required});
  }
  if (object.additional_properties) {  // llama.cpp's rule for the object has one for other names
    const std::string name = new_name();
    builder_.add_schema(name, object);
    members.push_back({.rule = name + "-additional-kv", .may_repeat = true});
  }
  return R"("{" space )" + list_of(members, R"("," space)") + R"( space "}")";
}

std::string AnyOrder::array_of(const common_chat_schema_array& array) {
  const std::string item = builder_.add_rule(new_name(), value_of(*array.items));
  const std::string counts = std::to_string(std::max(array.min_items - 1, 0)) + "," +
                             (array.max_items < 0 ? "" : std::to_string(array.max_items - 1));
  const std::string more =
      array.max_items == 1 ? "" : R"( ("," space )" + item + "){" + counts + "}";
  return R"("[" space ()" + item + more + (array.min_items > 0 ? ")" : ")?") + R"( space "]")";
}

std::string AnyOrder::value_of(const common_chat_schema& schema) {
  if (const auto* const reference = dynamic_cast<const common_chat_schema_ref*>(&schema)) {
    const auto [known, is_new] = targets_.emplace(reference->target, new_name());
    if (is_new) { builder_.add_rule(known->second, value_of(*reference->target)); }
    return known->second;
  }
  if (const auto* const choice = dynamic_cast<const common_chat_schema_any_of*>(&schema)) {
    std::vector<std::string> ways;
    ways.reserve(choice->children.size());
    for (const common_chat_schema_ptr& it : choice->children) { ways.push_back(value_of(*it)); }
    return "(" + string_join(ways, " | ") + ")";
  }
  const auto* const array = dynamic_cast<const common_chat_schema_array*>(&schema);
  if (array != nullptr && array->max_items != 0) { return array_of(*array); }
  const auto* const object = dynamic_cast<const common_chat_schema_object*>(&schema);
  if (object != nullptr && !object->properties.empty()) { return object_of(*object); }
  return builder_.add_schema(new_name(), schema);
}

}  // namespace murmur
