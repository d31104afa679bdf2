#include "cli/options/options.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <map>
#include <utility>

#include "cli/options/exit_code.h"
#include "cli/options/flag_file.h"
#include "cli/options/nearest_name.h"
#include "cli/terminal/text_width.h"

namespace murmur::cli {
namespace {

/// Returns MURMUR_QUEUE_MB for "--queue-mb".
std::string environment_name(const std::string& long_name) {
  std::string name = "MURMUR_" + long_name;
  for (char& letter : name) {
    letter =
        letter == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  }
  return name;
}

std::string from_environment(const std::string& name) {
  const char* value =
      std::getenv(name.c_str());  // NOLINT(concurrency-mt-unsafe): before any thread
  return value == nullptr ? "" : value;
}

/// Splits "a,b" into two parts and "a,,b" into three. Without a separator, returns the whole text.
std::vector<std::string> split(const std::string& text, char separator) {
  std::vector<std::string> parts{""};
  for (const char letter : text) {
    if (letter == separator && separator != '\0') {
      parts.emplace_back();
    } else {
      parts.back() += letter;
    }
  }
  return parts;
}

/// Returns whether the line contains the option, with its value in the next word, after "=", or,
/// for a short name, directly after it.
bool is_given(const CLI::Option& option, const std::vector<std::string>& line) {
  return std::ranges::any_of(line, [&](const std::string& word) {
    const auto is_long = [&](const std::string& name) {
      return word == "--" + name || word.starts_with("--" + name + "=");
    };
    const auto is_short = [&](const std::string& name) { return word.starts_with("-" + name); };
    return std::ranges::any_of(option.get_lnames(), is_long) ||
           std::ranges::any_of(option.get_snames(), is_short);
  });
}

/// Formats --help: summary, usage, flags with their defaults, and an example at the end.
class HelpFormatter : public CLI::Formatter {
 public:
  /// `help` must outlive this object.
  explicit HelpFormatter(const CommandHelp& help) : help_(help) {
    constexpr std::size_t kFlagColumns = 30;
    column_width(kFlagColumns);
  }

  [[nodiscard]] std::string make_usage(const CLI::App* /*app*/,
                                       std::string /*name*/) const override {
    return "\nUsage: murmur " + help_.name + " " + help_.usage + "\n";
  }

  [[nodiscard]] std::string make_option_opts(const CLI::Option* option) const override {
    const bool has_value = !option->get_type_name().empty() && option->get_expected_max() > 0;
    return has_value ? " " + option->get_type_name() : "";
  }

  [[nodiscard]] std::string make_option_desc(const CLI::Option* option) const override {
    const std::string& value = option->get_default_str();
    return option->get_description() + (value.empty() ? "" : " [" + value + "]");
  }

  [[nodiscard]] std::string make_footer(const CLI::App* /*app*/) const override {
    std::string example = "  " + help_.example;
    for (std::size_t at = example.find('\n'); at != std::string::npos;
         at = example.find('\n', at + 1)) {
      example.insert(at + 1, "  ");
    }
    return "Every flag is also a key of the --config file and an environment variable. For\n"
           "example, murmur serve --queue-mb 64 is the same as queue-mb = 64 or\n"
           "MURMUR_QUEUE_MB=64. The command line overrides the environment, and the environment\n"
           "overrides the file.\n\n"
           "Example:\n" +
           example + "\n";
  }

 private:
  const CommandHelp& help_;
};

}  // namespace

class Options::Impl {
 public:
  explicit Impl(CommandHelp help) : help_(std::move(help)) {
    app_.name("murmur " + help_.name);
    app_.description(help_.summary);
    app_.formatter(std::make_shared<HelpFormatter>(help_));
    app_.option_defaults()->group("Flags");
    app_.set_help_flag("-h,--help", "This text");
    app_.allow_extras();
    add_file({"--config", "FILE", "Read flags from this TOML file, for example ctx = 8192"},
             FlagFileKind::Configuration);
  }

  CLI::Option& add(const Flag& flag, const FlagValue& value, char separator) {
    auto set = [this, names = flag.names, value, separator](const CLI::results_t& results) {
      for (const std::string& text : results) { set_all(names, value, text, separator); }
      return true;
    };
    CLI::Option& option = *app_.add_option(flag.names, CLI::callback_t(set), flag.help);
    option.type_name(flag.value)->type_size(1)->default_str(value.default_text);
    option.envname(environment_name(option.get_lnames().front()));
    return option;
  }

  void add_switch(const std::string& names, bool& into, const std::string& help) {
    CLI::Option& option = *app_.add_flag(names, into, help);
    option.envname(environment_name(option.get_lnames().front()));
  }

  void show_first(const std::vector<std::string>& names) {
    for (CLI::Option* const option : app_.get_options()) {
      const bool is_usual = option == app_.get_help_ptr() ||
                            std::ranges::any_of(names, [option](const std::string& name) {
                              return option->check_name(name);
                            });
      option->group(is_usual ? "Usual flags" : "Other flags");
    }
  }

  void add_file(const Flag& flag, FlagFileKind kind) {
    CLI::Option& option = add(flag, text_into(file_), '\0');
    option.multi_option_policy(CLI::MultiOptionPolicy::TakeLast)->configurable(false);
    file_flags_.push_back({flag.names, kind});
  }

  Result<Arguments, Stop> parse(const std::vector<std::string>& line) {
    const auto with_files = add_files(line);
    if (!with_files) { return stop(with_files.error().message); }
    const std::vector<std::string>& given = *with_files;
    const auto dashes = std::find(given.begin(), given.end(), "--");
    if (dashes != given.end()) { arguments_.after_dashes.assign(dashes + 1, given.end()); }
    // CLI11 would use the next argument as the value of "--name=".
    for (auto argument = given.begin(); argument != dashes; ++argument) {
      if (argument->starts_with("--") && argument->find('=') == argument->size() - 1) {
        return stop(argument->substr(0, argument->size() - 1) + " must not be empty");
      }
    }
    std::vector<std::string> reversed(std::make_reverse_iterator(dashes),
                                      std::make_reverse_iterator(given.begin()));
    try {
      app_.parse(std::move(reversed));
    } catch (const CLI::CallForHelp&) {
      return Stop{kDone, app_.help()};
    } catch (const CLI::ParseError& error) {
      // An unknown flag may cause another error in CLI11 first.
      const std::string unknown = unknown_flag();
      return stop(unknown.empty() ? place_of(error.what()) + error.what() : unknown);
    }
    if (const std::string unknown = unknown_flag(); !unknown.empty()) { return stop(unknown); }
    arguments_.words = app_.remaining();
    note_environment(given);
    return std::move(arguments_);
  }

  [[nodiscard]] Stop wrong_usage(const std::string& message) const {
    const std::string place = place_of(message);
    // The file may have set another flag that the check compares with.
    const bool may_be_the_file = place.empty() && !places_.empty();
    return stop(place + message + (may_be_the_file ? " (with " + file_ + ")" : ""));
  }

 private:
  struct FileFlag {
    std::string name;
    FlagFileKind kind;
  };

  [[nodiscard]] Stop stop(const std::string& message) const {
    return Stop{kUsage, "murmur " + help_.name + ": " + one_line(message) + " (see murmur " +
                            help_.name + " --help)"};
  }

  /// Returns the line after the flags from the files that it names. Leaves out what is set with
  /// priority, because all values of a list would count.
  Result<std::vector<std::string>> add_files(const std::vector<std::string>& line) {
    std::vector<std::string> given = line;
    for (auto file = file_flags_.rbegin(); file != file_flags_.rend(); ++file) {
      const std::string path = value_in(line, file->name);
      if (path.empty()) { continue; }
      const auto flags = read_flag_file(path, app_, file->kind);
      if (!flags) { return flags.error(); }
      std::vector<std::string> words;
      for (const FlagInFile& flag : *flags) {
        const bool is_in_environment = !from_environment(flag.option->get_envname()).empty();
        if (is_given(*flag.option, given)) { continue; }
        if (is_in_environment && file->kind == FlagFileKind::Configuration) { continue; }
        if (!flag.words) { return Error{flag.place + flag.words.error().message}; }
        words.insert(words.end(), flag.words->begin(), flag.words->end());
        places_[flag.option] = flag.place;
      }
      given.insert(given.begin(), words.begin(), words.end());
    }
    return given;
  }

  /// Returns where a file sets the first flag in an error message; empty if none does.
  [[nodiscard]] std::string place_of(const std::string& message) const {
    const std::size_t begin = message.find("--");
    if (begin == std::string::npos) { return {}; }
    const std::size_t end = message.find_first_not_of("abcdefghijklmnopqrstuvwxyz-", begin);
    const auto found = places_.find(app_.get_option_no_throw(message.substr(begin, end - begin)));
    return found == places_.end() ? "" : found->second;
  }

  void note_environment(const std::vector<std::string>& given) {
    for (const CLI::Option* option : app_.get_options()) {
      const std::string value = from_environment(option->get_envname());
      if (value.empty() || option->count() == 0 || is_given(*option, given)) { continue; }
      const bool is_switch = option->get_items_expected_max() == 0;
      if (is_switch && !option->as<bool>()) { continue; }
      arguments_.from_environment.push_back("--" + option->get_lnames().front() +
                                            (is_switch ? "" : "=" + value));
    }
  }

  /// Splits the text itself, because CLI11 silently drops empty parts.
  void set_all(const std::string& names, const FlagValue& value, const std::string& text,
               char separator) const {
    const std::vector<std::string> parts = split(text, separator);
    if (parts.size() > 1 && std::ranges::find(parts, "") != parts.end()) {
      refuse(names, text, Error{"must have a value before and after each comma"});
    }
    for (const std::string& part : parts) {
      if (const Result<void> done = value.set(part); !done) { refuse(names, part, done.error()); }
    }
  }

  // Names what the user wrote: the flag, the variable or the file's key.
  [[noreturn]] void refuse(const std::string& names, const std::string& text,
                           const Error& error) const {
    const std::size_t begin = names.find("--");
    const std::string name = names.substr(begin, names.find(',', begin) - begin);
    const std::string variable = environment_name(name.substr(2));
    const bool is_from_there = !text.empty() && from_environment(variable) == text;
    const std::string from = is_from_there ? " (from " + variable + ")" : "";
    throw CLI::ValidationError(name + from + " " + error.message + ", not \"" + text + "\"");
  }

  [[nodiscard]] std::string unknown_flag() const {
    std::vector<std::string> known;
    for (const CLI::Option* option : app_.get_options()) {
      for (const std::string& name : option->get_lnames()) { known.push_back("--" + name); }
    }
    for (const std::string& word : app_.remaining()) {
      if (word.size() < 2 || word.front() != '-') { continue; }
      const std::string name = word.substr(0, word.find('='));
      return "there is no flag " + name + did_you_mean(name, known);
    }
    return {};
  }

  CommandHelp help_;
  CLI::App app_;
  Arguments arguments_;
  std::vector<FileFlag> file_flags_;                  // later ones have priority
  std::string file_;                                  // the last one that was read
  std::map<const CLI::Option*, std::string> places_;  // of the flags that a file sets
};

Options::Options(CommandHelp help) : impl_(std::make_unique<Impl>(std::move(help))) {}
Options::~Options() = default;

void Options::add(const Flag& flag, const FlagValue& value) {
  impl_->add(flag, value, '\0').multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
}

void Options::add_list(const Flag& flag, const FlagValue& value, char separator) {
  impl_->add(flag, value, separator)
      .expected(1, CLI::detail::expected_max_vector_size)
      ->allow_extra_args(false)  // otherwise a following prompt would be another value
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
}

void Options::add_switch(const std::string& names, bool& into, const std::string& help) {
  impl_->add_switch(names, into, help);
}

void Options::add_file(const Flag& flag) { impl_->add_file(flag, FlagFileKind::Scenario); }

void Options::show_first(const std::vector<std::string>& names) { impl_->show_first(names); }
Result<Arguments, Stop> Options::parse(const std::vector<std::string>& arguments) {
  return impl_->parse(arguments);
}

Stop Options::wrong_usage(const std::string& message) const { return impl_->wrong_usage(message); }

std::string value_in(const std::vector<std::string>& arguments, const std::string& flag) {
  std::string value = from_environment(environment_name(flag.substr(2)));
  for (auto word = arguments.begin(); word != arguments.end() && *word != "--"; ++word) {
    if (*word == flag && word + 1 != arguments.end()) { value = *(word + 1); }
    if (word->starts_with(flag + "=")) { value = word->substr(flag.size() + 1); }
  }
  return value;
}

}  // namespace murmur::cli
