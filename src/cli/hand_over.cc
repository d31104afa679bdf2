#include "cli/hand_over.h"

#include <unistd.h>

#include <cerrno>
#include <iostream>
#include <string>
#include <system_error>
#include <vector>

#include "cli/models/find_model.h"
#include "cli/options/options.h"

namespace murmur::cli {

int hand_over(std::string_view name, CommandLine arguments) {
  std::string program = own_program().replace_filename(name).string();
  std::vector<char*> words{program.data()};
  for (std::string& argument : arguments) { words.push_back(argument.data()); }
  words.push_back(nullptr);
  ::execv(program.c_str(), words.data());
  const std::string why = std::generic_category().message(errno);
  std::cerr << "murmur: this command needs the program " << program << " (" << why
            << "); scripts/setup builds it, and scripts/install installs it\n";
  return kUsage;
}

}  // namespace murmur::cli
