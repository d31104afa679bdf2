#include "daemon/device/device_control.h"

#include <utility>

#include "base/hex.h"
#include "crypto/random_key.h"

namespace murmur::daemon {
namespace {

constexpr std::size_t kPhoneKeyBytes = 16;

}  // namespace

DeviceControl::DeviceControl(boost::asio::any_io_executor executor, std::string models_folder,
                             std::string reranker, Process process)
    : models_(std::move(executor), std::move(models_folder), std::move(reranker)),
      process_(std::move(process)) {}

http::ModelsView DeviceControl::models() {
  const Result<std::string> used = process_.model();
  http::ModelsView view = models_.view(used ? *used : "");
  if (!process_.is_loading()) { return view; }
  for (http::ModelView& model : view.models) { model.loading = std::exchange(model.in_use, false); }
  return view;
}

Result<void> DeviceControl::pull_model(const std::string& name) { return models_.pull(name); }

void DeviceControl::use_model(const std::string& name, std::function<void(Result<void>)> done) {
  const Result<std::string> now = process_.model();
  if (!now) { return done(now.error()); }
  const Result<std::string> path = models_.path_of(name);
  if (!path) { return done(path.error()); }
  if (*path == *now) { return done({}); }
  process_.use_model(*path, std::move(done));
}

Result<std::string> DeviceControl::open_to_phones() {
  if (!phone_server_) {
    phone_key_ = to_hex(crypto::random_key().bytes().substr(0, kPhoneKeyBytes));
    auto server = process_.listen(phone_key_);
    if (!server) { return server.error(); }
    phone_server_.emplace(*std::move(server));
  }
  // Browsers do not send what follows #, so the key stays out of every log.
  return Result<std::string>(boost::system::in_place_value,
                             process_.url(phone_server_->port()) + "/#key=" + phone_key_);
}

void DeviceControl::moved() {
  if (!phone_server_) { return; }
  close_to_phones();
  auto server = process_.listen(phone_key_);
  if (server) { phone_server_.emplace(*std::move(server)); }
}

void DeviceControl::close_to_phones() {
  if (phone_server_) { process_.retire(*std::exchange(phone_server_, std::nullopt)); }
}

}  // namespace murmur::daemon
