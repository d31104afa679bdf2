#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace murmur::openai {

/// Sets and removes members of a JSON object without parsing the rest of it.
class MemberEdit {
 public:
  /// `value` must be JSON.
  MemberEdit& set(std::string_view name, std::string_view value);
  MemberEdit& remove(std::string_view name);
  [[nodiscard]] bool empty() const { return names_.empty(); }

  /// Returns the object with the new members first. Copies all other members byte by byte. Requires
  /// that `object` is a valid JSON object.
  [[nodiscard]] std::string apply(std::string_view object) const;

 private:
  std::string json_ = "{";  // an object that is still open
  std::vector<std::string_view> names_;
};

}  // namespace murmur::openai
