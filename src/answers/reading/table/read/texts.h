#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::table {

/// A list of texts in one block of memory. Copies share the block until one of them grows.
class Texts {
 public:
  struct Iterator {
    using value_type = std::string_view;     // NOLINT(readability-identifier-naming)
    using difference_type = std::ptrdiff_t;  // NOLINT(readability-identifier-naming)
    const Texts* all = nullptr;
    std::size_t index = 0;

    std::string_view operator*() const { return (*all)[index]; }
    Iterator& operator++() { return *this = {all, index + 1}; }
    Iterator operator++(int) { return {all, index++}; }
    friend bool operator==(Iterator, Iterator) = default;
  };

  Texts() = default;
  Texts(std::initializer_list<std::string_view> texts) {
    for (const std::string_view it : texts) { push_back(it); }
  }

  [[nodiscard]] std::size_t size() const { return block_ ? block_->starts.size() - 1 : 0; }
  [[nodiscard]] bool empty() const { return size() == 0; }
  /// The result is valid until the next push_back(), which may take it as its argument.
  [[nodiscard]] std::string_view operator[](std::size_t index) const {
    const std::uint32_t start = block_->starts[index];
    return {block_->bytes.data() + start, block_->starts[index + 1] - start};
  }
  [[nodiscard]] std::string_view back() const { return (*this)[size() - 1]; }
  [[nodiscard]] Iterator begin() const { return {this, 0}; }
  [[nodiscard]] Iterator end() const { return {this, size()}; }

  void push_back(std::string_view text) {
    if (block_.use_count() != 1) {
      auto own = std::make_shared<Block>(block_ ? *block_ : Block());
      own->add(text);
      block_ = std::move(own);
    } else {
      block_->add(text);
    }
  }

  /// Returns the memory that it takes.
  [[nodiscard]] std::size_t bytes() const {
    return block_ ? block_->bytes.size() + (sizeof(std::uint32_t) * size()) : 0;
  }

 private:
  struct Block {
    std::string bytes;
    std::vector<std::uint32_t> starts{0};  // and the end of the last

    void add(std::string_view text) {
      starts.push_back(static_cast<std::uint32_t>(bytes.append(text).size()));
    }
  };
  std::shared_ptr<Block> block_;
};

}  // namespace murmur::table
