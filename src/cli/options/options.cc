#include "cli/options/options.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/algorithm/string/join.hpp>
#include <boost/algorithm/string/replace.hpp>
#include <boost/algorithm/string/split.hpp>
#include <cctype>
#include <cstddef>
#include <cstdio>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/key_spelling.h"
#include "base/result.h"
#include "cli/options/flat_toml.h"
#include "cli/terminal/layout.h"
#include "platform/process.h"
#include "platform/text_files.h"

namespace murmur::cli {
namespace {

/// A flag that a file sets.
struct FlagInFile {
  const CLI::Option* option = nullptr;
  /// The same on a command line; none for a switch that is off. An invalid value matters only if
  /// nothing overrides it.
  Result<std::vector<std::string>> words;
  std::string place;  ///< "churn.toml: line 3: "
};

enum class FlagFileKind {
  Configuration,  ///< an empty list sets nothing, and a switch may also be 1, 0, "yes" or "no"
  Scenario        ///< both are errors
};

/// Returns the keys that a file may have.
std::vector<std::string> keys_of(const CLI::App& app) {
  std::vector<std::string> keys;
  for (const CLI::Option* option : app.get_options()) {
    if (!option->get_configurable()) { continue; }
    for (const std::string& name : option->get_lnames()) { keys.push_back(name); }
  }
  return keys;
}

/// Returns the flag with this name, else one whose name has other capitals, else null.
const CLI::Option* option_named(const std::string& key, const CLI::App& app) {
  if (const auto* const exact = app.get_option_no_throw((key.size() == 1 ? "-" : "--") + key)) {
    return exact;
  }
  const auto is_key = [&key](const std::string& name) { return is_same_key(name, key); };
  for (const CLI::Option* option : app.get_options()) {
    if (std::ranges::any_of(option->get_lnames(), is_key)) { return option; }
    if (std::ranges::any_of(option->get_snames(), is_key)) { return option; }
  }
  return nullptr;
}

Result<const CLI::Option*> option_of(const std::string& key, const CLI::App& app) {
  const CLI::Option* const option = option_named(key, app);
  if (option == nullptr) {
    return Error{"there is no key " + key + did_you_mean(key, keys_of(app))};
  }
  if (!option->get_configurable()) { return Error{key + " cannot be set in a file"}; }
  return option;
}

/// Returns whether a switch is on; nothing if the value is not one for a switch.
std::optional<bool> switch_state(const Setting& setting, FlagFileKind kind) {
  if (setting.values.size() != 1) { return std::nullopt; }
  const std::string& value = setting.values.front();
  if (value == "true" || value == "false") { return value == "true"; }
  if (kind == FlagFileKind::Scenario) { return std::nullopt; }
  // The spellings of CLI11, as in the environment: 1, "yes", "off"; "" and "{}" mean on.
  bool is_on = true;
  const bool is_known = value.empty() || value == "{}" || CLI::detail::lexical_cast(value, is_on);
  return is_known ? std::optional(is_on) : std::nullopt;
}

Result<std::vector<std::string>> words_of(const Setting& setting, const CLI::Option& option,
                                          FlagFileKind kind) {
  if (setting.values.empty() && kind == FlagFileKind::Configuration) {
    return std::vector<std::string>();
  }
  const std::string flag = "--" + option.get_lnames().front();
  const bool is_switch = option.get_items_expected_max() == 0;
  if (is_switch) {
    const std::optional<bool> is_on = switch_state(setting, kind);
    if (!is_on) { return Error{setting.key + " must be true or false"}; }
    return *is_on ? std::vector{flag} : std::vector<std::string>();
  }
  if (setting.values.empty()) { return Error{setting.key + " must not be an empty list"}; }
  if (setting.values.size() > 1 && option.get_items_expected_max() < 2) {
    return Error{setting.key + " takes one value, not a list"};
  }
  std::vector<std::string> words;
  for (const std::string& value : setting.values) {
    if (value.empty()) { return Error{setting.key + " must not be empty"}; }
    words.push_back(flag + "=" + value);
  }
  return words;
}

/// Reads flags from a file as described in flat_toml.h: `nodes = 8` or `n = 8` is --nodes 8, a list
/// stands for several values, and `gossip = true` is --gossip. Keys may have other capitals. The
/// error is one line that names the file, and the line if its text is wrong.
Result<std::vector<FlagInFile>> read_flag_file(const std::string& path, const CLI::App& app,
                                               FlagFileKind kind) {
  constexpr std::size_t kBytesMax = std::size_t{1} << 20U;
  const Result<std::string> content = read_text_file(path, kBytesMax);
  if (!content) { return content.error(); }
  const auto settings = parse_flat_toml(*content);
  if (!settings) { return Error{path + ": " + settings.error().message}; }
  std::vector<FlagInFile> flags;
  for (const Setting& setting : *settings) {
    const std::string place = path + ": " + in_line(setting, "");
    const auto option = option_of(setting.key, app);
    if (!option) { return Error{place + option.error().message}; }
    const auto is_repeated = [&setting](const Setting& earlier) {
      return earlier.line < setting.line && is_same_key(earlier.key, setting.key);
    };
    if (std::ranges::any_of(*settings, is_repeated)) {
      return Error{place + "the key " + setting.key + " is given twice"};
    }
    flags.push_back({*option, words_of(setting, **option, kind), place});
  }
  return flags;
}

/// Returns MURMUR_QUEUE_MB for "--queue-mb".
std::string environment_name(const std::string& long_name) {
  std::string name = "MURMUR_" + long_name;
  for (char& letter : name) {
    letter =
        letter == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  }
  return name;
}

/// Splits "a,b" into two parts and "a,,b" into three. Without a separator, returns the whole text.
std::vector<std::string> split(const std::string& text, char separator) {
  std::vector<std::string> parts;
  boost::split(parts, text, [&](char it) { return it == separator && separator != '\0'; });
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
    const std::string example = "  " + boost::replace_all_copy(help_.example, "\n", "\n  ");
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
    line_.assign(line.begin(), std::ranges::find(line, "--"));
    return std::move(arguments_);
  }

  [[nodiscard]] Given given(const std::string& flag) const {
    using enum Given::From;
    const CLI::Option* const option = app_.get_option(flag);
    const bool is_switch = option->get_items_expected_max() == 0;
    const bool is_set = option->count() > 0;
    const bool is_in_file = places_.contains(option);
    if (!is_set && !(is_switch && is_in_file)) { return {}; }
    const Given::From from = is_in_file ? File : is_given(*option, line_) ? Line : Environment;
    if (is_switch) { return {from, is_set && option->as<bool>() ? "true" : "false"}; }
    return {from, boost::join(option->reduced_results(), ",")};
  }

  Result<void> set(const std::string& flag, const std::string& value) {
    CLI::Option* const option = app_.get_option(flag);
    try {
      option->clear();
      option->add_result(value)->run_callback();
    } catch (const CLI::ParseError& error) { return Error{error.what()}; }
    return {};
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
        const bool is_in_environment =
            !platform::variable(flag.option->get_envname().c_str()).empty();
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
      const std::string value = platform::variable(option->get_envname().c_str());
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
    const bool is_from_there = !text.empty() && platform::variable(variable.c_str()) == text;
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
  std::vector<std::string> line_;                     // up to "--"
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

std::optional<Stop> Options::parse_flags(const std::vector<std::string>& arguments) {
  const Result<Arguments, Stop> parsed = parse(arguments);
  if (!parsed) { return parsed.error(); }
  if (parsed->words.empty()) { return std::nullopt; }
  return wrong_usage("unexpected argument \"" + parsed->words.front() + "\"");
}

Given Options::given(const std::string& flag) const { return impl_->given(flag); }

Result<void> Options::set(const std::string& flag, const std::string& value) {
  return impl_->set(flag, value);
}

Stop Options::wrong_usage(const std::string& message) const { return impl_->wrong_usage(message); }

std::string value_in(const std::vector<std::string>& arguments, const std::string& flag) {
  std::string value = platform::variable(environment_name(flag.substr(2)).c_str());
  for (auto word = arguments.begin(); word != arguments.end() && *word != "--"; ++word) {
    if (*word == flag && word + 1 != arguments.end()) { value = *(word + 1); }
    if (word->starts_with(flag + "=")) { value = word->substr(flag.size() + 1); }
  }
  return value;
}

int report(const Stop& stop) {
  if (stop.exit_code == kDone) {
    std::fputs(stop.text.c_str(), stdout);
  } else {
    std::fprintf(stderr, "%s\n", stop.text.c_str());
  }
  return stop.exit_code;
}

int report(const std::string& command, const std::string& message, int exit_code) {
  // The message may contain a server's text: remove line breaks and control characters.
  std::fprintf(stderr, "murmur %s: %s\n", command.c_str(), one_line(message).c_str());
  return exit_code;
}

namespace {

// Longer words are not compared, because the cost is quadratic.
constexpr std::size_t kNameLengthMax = 64;

// Optimal string alignment: Levenshtein's distance, but a swap of neighbours counts once.
std::size_t distance(std::string_view from, std::string_view to) {
  std::vector<std::size_t> before;  // row i - 2
  std::vector<std::size_t> above(to.size() + 1);
  for (std::size_t j = 0; j <= to.size(); ++j) { above[j] = j; }
  for (std::size_t i = 1; i <= from.size(); ++i) {
    std::vector<std::size_t> row(to.size() + 1, i);
    for (std::size_t j = 1; j <= to.size(); ++j) {
      const std::size_t change = from[i - 1] == to[j - 1] ? 0 : 1;
      row[j] = std::min({above[j] + 1, row[j - 1] + 1, above[j - 1] + change});
      if (i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1]) {
        row[j] = std::min(row[j], before[j - 2] + 1);
      }
    }
    before = std::move(above);
    above = std::move(row);
  }
  return above[to.size()];
}

}  // namespace

std::string nearest_name(std::string_view wrong, const std::vector<std::string>& known) {
  if (wrong.size() > kNameLengthMax) { return {}; }
  std::string nearest;
  std::size_t nearest_distance = std::max<std::size_t>(1, wrong.size() / 3) + 1;
  for (const std::string& name : known) {
    const std::size_t changes = distance(wrong, name);
    if (changes < nearest_distance) {
      nearest = name;
      nearest_distance = changes;
    }
  }
  return nearest;
}

std::string did_you_mean(std::string_view wrong, const std::vector<std::string>& known) {
  const std::string nearest = nearest_name(wrong, known);
  return nearest.empty() ? "" : ", did you mean " + nearest + "?";
}

}  // namespace murmur::cli
