// A backend for GPUs with the fault that the variable FAULT names. It wraps the one in
// REAL_BACKEND.
#include <dlfcn.h>
#include <ggml-backend-impl.h>
#include <ggml-impl.h>
#include <unistd.h>

#include <cstdlib>
#include <stdexcept>
#include <string_view>

namespace {

decltype(ggml_backend_device_i::init_backend) real_init = nullptr;
decltype(ggml_backend_i::graph_compute) real_compute = nullptr;

// NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment
const char* variable(const char* name) { return std::getenv(name); }

ggml_status compute(ggml_backend_t backend, ggml_cgraph* graph) {
  const std::string_view fault = variable("FAULT");
  const bool is_model = graph->n_nodes > 8;
  if (fault == "crash" || (fault == "crash-in-use" && is_model)) { std::abort(); }
  // A reset comes when the file in RESET appears, and lasts as long as the process.
  static bool is_lost = false;
  is_lost = is_lost || (fault.starts_with("reset") && is_model && ::unlink(variable("RESET")) == 0);
  if (is_lost && fault == "reset-throws") { throw std::runtime_error("ErrorDeviceLost"); }
  if (is_lost) { return GGML_STATUS_FAILED; }
  // NOLINTNEXTLINE(concurrency-mt-unsafe): it only stops this thread
  if (fault == "hang") { ::sleep(600); }
  const ggml_status status = real_compute(backend, graph);
  backend->iface.synchronize(backend);
  if (fault == "wrong") {
    ggml_tensor* const result = graph->nodes[graph->n_nodes - 1];
    const float one_number = 30;
    result->buffer->iface.set_tensor(result->buffer, result, &one_number, 0, sizeof one_number);
  }
  return status;
}

ggml_backend_t init(ggml_backend_dev_t device, const char* settings) {
  ggml_backend_t backend = real_init(device, settings);
  real_compute = backend->iface.graph_compute;
  backend->iface.graph_compute = compute;
  return backend;
}

}  // namespace

extern "C" ggml_backend_reg_t ggml_backend_init() {
  void* const entry = ::dlsym(::dlopen(variable("REAL_BACKEND"), RTLD_NOW), "ggml_backend_init");
  ggml_backend_reg_t real = reinterpret_cast<ggml_backend_init_t>(entry)();
  ggml_backend_dev_t device = real->iface.get_device(real, 0);
  real_init = device->iface.init_backend;
  device->iface.init_backend = init;
  return real;
}
