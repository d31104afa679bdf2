#include "answers/run/answer_gate.h"

namespace murmur::moa {

std::string AnswerGate::push(std::string_view piece) {
  text_ += piece;
  watch_.push(piece);
  const bool is_guarded = held_bytes_ > 0;
  looping_ = looping_ || (is_replaceable_ ? watch_.loops() : watch_.is_endless());
  if (is_guarded && (looping_ || watch_.repeats() || text_.size() < held_bytes_)) { return {}; }
  if (doubt_ != nullptr && sent_ == 0 && doubt_(text_)) { return {}; }
  std::string passed = held();
  sent_ = text_.size();
  return passed;
}

}  // namespace murmur::moa
