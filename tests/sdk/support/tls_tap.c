// Preloaded into a node, it appends all that the node receives over TLS to the file $TLS_TAP.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

int SSL_read(void* connection, void* into, int most) {
  int (*const real)(void*, void*, int) = dlsym(RTLD_NEXT, "SSL_read");
  const int bytes = real(connection, into, most);
  if (bytes > 0) {
    const int file = open(getenv("TLS_TAP"), O_WRONLY | O_APPEND | O_CLOEXEC);
    if (write(file, into, bytes) != bytes) { abort(); }
    close(file);
  }
  return bytes;
}
