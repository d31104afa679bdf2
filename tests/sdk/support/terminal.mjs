// Runs `murmur` on a pseudo-terminal, for behaviour that needs one. Python's pty module creates the
// terminal and transfers input and output.
import { spawn } from 'node:child_process';
import { binary, eventually } from './murmur.mjs';

const relay =
  'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])) & 255)';

export const keys = { enter: '\r', up: '\x1b[A', ctrlC: '\x03', ctrlD: '\x04' };
export const pasted = (text) => `\x1b[200~${text.replaceAll('\n', '\r')}\x1b[201~`;

/** A program on a terminal: send input and read the screen. */
class Terminal {
  constructor(child) {
    this.child = child;
    this.shown = '';
    this.seen = 0;
    child.stdout.setEncoding('utf8').on('data', (text) => (this.shown += text));
    this.ended = new Promise((resolve) => child.once('exit', resolve));
  }

  type(text) {
    this.child.stdin.write(text);
  }

  /** Waits for a text after those that earlier calls have found. */
  async sees(text) {
    const found = () => this.shown.indexOf(text, this.seen);
    await eventually(() => found() >= 0, `the terminal shows ${text}, not ${this.shown}`);
    this.seen = found() + text.length;
  }
}

/** Runs `murmur` with these arguments on a terminal; ends it when `t` ends. */
export function onTerminal(t, args, env = {}) {
  const child = spawn('python3', ['-c', relay, binary, ...args], {
    env: { ...process.env, TERM: 'xterm', ...env },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  t.after(() => child.kill('SIGKILL'));
  return new Terminal(child);
}
