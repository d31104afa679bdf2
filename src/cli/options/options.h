#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cli/options/flag_value.h"

namespace murmur::cli {

/// The parts of a command's --help besides its flags.
struct CommandHelp {
  std::string name;     ///< "serve"
  std::string summary;  ///< one sentence
  std::string usage;    ///< the words after "murmur serve", for example "[FLAGS] [PROMPT]..."
  std::string example;  ///< one or more lines that work as they are
};

/// Names are comma-separated: "-M,--layers". `value` is the value's name in help.
struct Flag {
  std::string names;
  std::string value;
  std::string help;
};

/// The result of parsing a command line, besides the flags' values.
struct Arguments {
  std::vector<std::string> words;         ///< words that belong to no flag
  std::vector<std::string> after_dashes;  ///< everything after "--", unchanged
  /// The values that only the environment sets, as flags.
  std::vector<std::string> from_environment;
};

/// The value that a flag has got, and from where.
struct Given {
  enum class From : std::uint8_t { Nowhere, File, Environment, Line };  ///< by rising priority
  From from = From::Nowhere;
  std::string value;  ///< "true" or "false" for a switch; a list has commas
};

/// The reason why a command does not run.
struct Stop {
  int exit_code = 0;
  std::string
      text;  ///< help for standard output if the code is 0, else one line for standard error
};

/// The flags of one command, based on CLI11. Each flag also has an environment variable (MURMUR_
/// and its long name in capitals) and a key with its name in the file that --config names
/// (options.cc). The order of priority is: command line, environment, file, default.
class Options {
 public:
  explicit Options(CommandHelp help);
  ~Options();
  Options(const Options&) = delete;
  Options& operator=(const Options&) = delete;

  /// Adds a flag; the last given value counts.
  void add(const Flag& flag, const FlagValue& value);
  /// Adds a flag that may be repeated; all values count. `separator` splits one text into several
  /// values, none of which may be empty; 0 means no splitting.
  void add_list(const Flag& flag, const FlagValue& value, char separator = '\0');
  /// Adds a flag without a value.
  void add_switch(const std::string& names, bool& into, const std::string& help);

  /// Adds a flag that names another file like that of --config. Its values have priority over the
  /// environment.
  void add_file(const Flag& flag);

  /// Shows these flags before the others in the help. Call it after the last flag was added.
  void show_first(const std::vector<std::string>& names);

  /// Sets the values. An error in a file names the file and the line. For an unknown flag, the
  /// error suggests the closest known one.
  [[nodiscard]] Result<Arguments, Stop> parse(const std::vector<std::string>& arguments);
  /// Does the same for a command that takes no words. Returns nothing if the command may run.
  [[nodiscard]] std::optional<Stop> parse_flags(const std::vector<std::string>& arguments);
  /// Requires that parse() has succeeded, and that `flag` is a known long name, such as "--ctx".
  [[nodiscard]] Given given(const std::string& flag) const;
  /// Requires the same. Sets a flag that was not given, or replaces the value of a switch.
  [[nodiscard]] Result<void> set(const std::string& flag, const std::string& value);
  /// Returns an error for checks of several flags: "murmur serve: " and the message, with exit code
  /// 2. The message must begin with the flag that is wrong.
  [[nodiscard]] Stop wrong_usage(const std::string& message) const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// Returns the value of a flag before the line is parsed: that of the line, or else that of the
/// environment. Empty if there is none.
[[nodiscard]] std::string value_in(const std::vector<std::string>& arguments,
                                   const std::string& flag);

// The exit codes of all commands.
inline constexpr int kDone = 0;
inline constexpr int kFailed = 1;  ///< the command ran but failed
inline constexpr int kUsage = 2;   ///< it could not start: a wrong flag, a missing file
/// Returns the code for an end by a signal, as a shell reports it.
[[nodiscard]] constexpr int killed_by(int signal) { return 128 + signal; }

/// Prints why a command does not run, and returns the exit code.
[[nodiscard]] int report(const Stop& stop);
/// Prints "murmur ask: MESSAGE" to standard error, as one line. Returns `exit_code`.
[[nodiscard]] int report(const std::string& command, const std::string& message, int exit_code);

/// Returns the known name that is closest to `wrong`, counting letters that were inserted, dropped,
/// changed or swapped with their neighbour. Empty if more than a third of the letters differ; the
/// first one if several are equally close.
[[nodiscard]] std::string nearest_name(std::string_view wrong,
                                       const std::vector<std::string>& known);

/// Returns ", did you mean NAME?" or an empty text.
[[nodiscard]] std::string did_you_mean(std::string_view wrong,
                                       const std::vector<std::string>& known);

}  // namespace murmur::cli
