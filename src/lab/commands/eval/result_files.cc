#include "lab/commands/eval/result_files.h"

#include <fstream>

#include "lab/eval/plot.h"
#include "lab/eval/report.h"

namespace murmur::study {

Result<void> replace_file(const std::string& path, const std::string& text) {
  std::ofstream file(path, std::ios::binary);
  file << text;
  file.close();
  if (!file) { return Error{"cannot write " + path}; }
  return {};
}

Result<void> write_result_files(const std::string& folder, const eval::Summary& summary,
                                const std::vector<eval::Record>& records) {
  auto written = replace_file(folder + "/summary.json", to_json(summary) + "\n");
  if (written) { written = replace_file(folder + "/answers.csv", to_csv(records)); }
  if (written && summary.best_member) {
    written = replace_file(folder + "/accuracy.svg", to_svg(plot_of(summary)));
  }
  return written;
}

}  // namespace murmur::study
