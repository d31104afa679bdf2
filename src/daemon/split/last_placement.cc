#include "daemon/split/last_placement.h"

#include <algorithm>
#include <fstream>

#include "platform/private_file.h"

namespace murmur::daemon {

std::vector<split::Share> last_placement(const std::string& data_folder,
                                         const std::string& model_hash) {
  std::ifstream file(data_folder + "/split");
  std::string hash;
  if (!std::getline(file, hash) || hash != model_hash) { return {}; }
  std::vector<split::Share> shares;
  split::Share share;
  while (file >> share.layers && file.get() == ' ' && std::getline(file, share.device)) {
    if (std::ranges::count(shares, share.device, &split::Share::device) > 0) { return {}; }
    shares.push_back(share);
  }
  return shares;
}

Result<void> keep_placement(const std::string& data_folder, const std::string& model_hash,
                            const std::vector<split::Share>& shares) {
  std::string text = model_hash + "\n";
  for (const split::Share& share : shares) {
    text += std::to_string(share.layers) + " " + share.device + "\n";
  }
  return write_private_file(data_folder + "/split", text);
}

}  // namespace murmur::daemon
