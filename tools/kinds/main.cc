// murmur-kinds trains the model that tells what a sentence asks for, and tries it (README.md).
#include <exception>
#include <fstream>
#include <iostream>
#include <span>
#include <string>
#include <vector>

#include "answers/votes/asked.h"
#include "kinds/training.h"
#include "platform/files.h"

namespace murmur::kinds {
namespace {

constexpr std::size_t kFileBytesMax = std::size_t{16} << 20U;
constexpr const char* kUsage =
    "usage: murmur-kinds train WEIGHTS [EXAMPLES...]  writes the weights for these examples\n"
    "       murmur-kinds check WEIGHTS [EXAMPLES...]  fails if train would change them\n"
    "       murmur-kinds tell [WEIGHTS]  prints the kind of each prompt on standard input, where\n"
    "                                    NUL bytes separate the prompts\n";

Result<std::string> weights_for(std::span<const std::string> paths, const Classes& classes) {
  std::vector<Example> all;
  for (const std::string& path : paths) {
    const Result<std::string> text = read_file(path, kFileBytesMax);
    if (!text) { return text.error(); }
    const Result<std::vector<Example>> examples = examples_in(*text, classes);
    if (!examples) { return Error{path + ": " + examples.error().message}; }
    all.insert(all.end(), examples->begin(), examples->end());
  }
  return {boost::system::in_place_value, moa::SentenceModel::to_bytes(train(all, classes))};
}

Result<void> write_weights(const std::string& path, std::span<const std::string> examples) {
  if (!path.ends_with(".bin")) {
    return Error{path + ": the name of the weights must end in .bin"};
  }
  const Result<std::string> weights = weights_for(examples, classes_of(path));
  if (!weights) { return weights.error(); }
  std::ofstream file(path, std::ios::binary);
  if (!(file << *weights << std::flush)) { return Error{path + " cannot be written"}; }
  return {};
}

Result<void> check_weights(const std::string& path, std::span<const std::string> examples) {
  const Result<std::string> stored = read_file(path, kFileBytesMax);
  if (!stored) { return stored.error(); }
  const Result<std::string> weights = weights_for(examples, classes_of(path));
  if (!weights) { return weights.error(); }
  if (*weights != *stored) {
    return Error{path + " does not match the examples; build the target kind_weights"};
  }
  return {};
}

void tell_kinds(const moa::SentenceModel& model) {
  for (std::string prompt; std::getline(std::cin, prompt, '\0');) {
    std::cout << to_string(moa::asked_by(prompt, model).wanted) << '\n';
  }
}

Result<void> tell_with(const std::string& path) {
  const Result<std::string> bytes = read_file(path, kFileBytesMax);
  if (!bytes) { return bytes.error(); }
  const auto model = moa::SentenceModel::from_bytes(*bytes);
  if (!model) { return Error{path + " has no weights; make them with murmur-kinds train"}; }
  tell_kinds(*model);
  return {};
}

int run(std::span<const std::string> words) {
  const std::string verb = words.empty() ? "" : words[0];
  Result<void> done;
  if (verb == "train" && words.size() > 1) {
    done = write_weights(words[1], words.subspan(2));
  } else if (verb == "check" && words.size() > 1) {
    done = check_weights(words[1], words.subspan(2));
  } else if (verb == "tell" && words.size() == 2) {
    done = tell_with(words[1]);
  } else if (verb == "tell" && words.size() == 1) {
    tell_kinds(moa::SentenceModel::built_in());
  } else {
    std::cerr << kUsage;
    return 2;
  }
  if (!done) { std::cerr << "error: " << done.error().message << '\n'; }
  return done ? 0 : 1;
}

}  // namespace
}  // namespace murmur::kinds

int main(int argc, char** argv) {
  try {
    const std::span arguments(argv, static_cast<std::size_t>(argc));
    return murmur::kinds::run(std::vector<std::string>(arguments.begin() + 1, arguments.end()));
  } catch (const std::exception& error) {
    std::cerr << "error: " << error.what() << '\n';
    return 1;
  }
}
