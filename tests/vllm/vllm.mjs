// Runs a real vLLM for tests, on the processor and on loopback.
import { spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import { eventually, freePort, required, scratch } from '../sdk/support/murmur.mjs';

const program = required('MURMUR_VLLM');
const startTimeoutMs = 600_000;

/**
 * Starts `vllm serve` with the test model and these flags; ends it when `t` ends. Resolves with its
 * URL, and with stop(), which ends it as its owner would.
 */
export async function startVllm(t, flags = []) {
  const port = await freePort();
  const env = {
    PATH: `${dirname(program)}:${process.env.PATH}`,
    HOME: scratch(t),
    LD_PRELOAD: join(dirname(program), '../lib/libiomp5.so'), // vLLM asks for it
    HF_HUB_OFFLINE: '1',
    VLLM_NO_USAGE_STATS: '1',
    VLLM_CPU_KVCACHE_SPACE: '1',
    VLLM_CPU_OMP_THREADS_BIND: 'nobind',
    VLLM_HOST_IP: '127.0.0.1',
    GLOO_SOCKET_IFNAME: 'lo',
  };
  const words = ['serve', required('MURMUR_TEST_MODEL'), '--served-model-name', 'smol'];
  words.push('--host', '127.0.0.1', '--port', String(port));
  // Its compiler takes minutes, and many processors cannot compute in 16 bits.
  words.push('--enforce-eager', '--dtype', 'float32');
  // In a process group of its own, so that its workers end with it.
  const child = spawn(program, [...words, ...flags], { env, detached: true, stdio: 'pipe' });
  t.after(() => {
    try {
      process.kill(-child.pid, 'SIGKILL');
    } catch (error) {
      if (error.code !== 'ESRCH') throw error;
    }
  });
  let log = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (log += text));
  const hasStarted = () => log.includes('Application startup complete');
  await eventually(() => hasStarted() || child.exitCode !== null, 'vLLM starts', startTimeoutMs);
  if (!hasStarted()) throw new Error(`vLLM has ended:\n${log.slice(-4000)}`);
  return { url: `http://127.0.0.1:${port}`, stop: () => child.kill('SIGTERM') };
}
