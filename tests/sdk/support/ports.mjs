// Ports for programs that cannot choose their own, or that restart at the same address.
import { createServer } from 'node:net';

// Systems assign ports from 32768 or higher, so neither `--port 0` nor a client gets one of these.
const firstPort = 20_000;
const portCount = 1_000;

/** Resolves with a server on this port of loopback, or with null if the port is in use. */
function listenOn(port) {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', (error) => (error.code === 'EADDRINUSE' ? resolve(null) : reject(error)));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

/**
 * Returns a free port on loopback that no other test gets until this process ends. The port itself
 * must stay unbound, so a second one serves as its lock.
 */
export async function freePort() {
  for (let port = firstPort; port < firstPort + portCount; ++port) {
    const lock = await listenOn(port + portCount);
    if (!lock) continue;
    lock.unref();
    const probe = await listenOn(port);
    if (!probe) continue;
    await new Promise((resolve) => probe.close(resolve));
    return port;
  }
  throw new Error(`all ${portCount} ports from ${firstPort} are in use`);
}
