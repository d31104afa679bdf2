#pragma once

#include <json-schema-to-grammar.h>

#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace murmur {

/// Writes rules of a grammar in which the members of an object come in any order. With a fixed
/// order, a model that begins with the second argument cannot write the first.
class AnyOrder {
 public:
  struct Member {
    std::string rule;
    bool is_required = false;
    bool may_repeat = false;
  };

  /// The builder must outlive this.
  explicit AnyOrder(const common_grammar_builder& builder) : builder_(builder) {}

  /// Returns an expression for the members, with `separator` between them.
  std::string list_of(const std::vector<Member>& members, const std::string& separator);
  /// Returns an expression for the JSON values of a schema.
  std::string value_of(const common_chat_schema& schema);

 private:
  std::string new_name() { return "any-order-" + std::to_string(names_++); }
  std::string object_of(const common_chat_schema_object& object);
  std::string array_of(const common_chat_schema_array& array);

  const common_grammar_builder& builder_;
  std::map<const common_chat_schema*, std::string> targets_;
  std::size_t names_ = 0;
};

}  // namespace murmur
