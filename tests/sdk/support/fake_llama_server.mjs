// Imitates a llama-server of mid-2025 that has a GPU. It answers a chat with the messages that it
// got, and refuses flags that its help does not list.
// Usage: node fake_llama_server.mjs FILE [FLAGS]; each start of a server adds a line to FILE.
// FILE.fault holds an error for all that computes. Each start removes it, unless it ends with
// "GPU": then it lasts, and spares the processor.
import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';

const [startsFile, ...args] = process.argv.slice(2);
const withValue = ['model', 'alias', 'parallel', 'ctx-size', 'device', 'gpu-layers', 'threads'];
const switches = ['embeddings', 'log-colors', 'list-devices', 'version', 'jinja', 'fail-on-gpu'];
const valueOf = (flag) => args[args.indexOf(flag) + 1];

const faultFile = `${startsFile}.fault`;
const fault = () => (existsSync(faultFile) ? readFileSync(faultFile, 'utf8') : '');

function help() {
  const entries = [
    ...withValue.map((name) => [`--${name} N`, 'a value']),
    ...switches.map((name) => [`--${name}`, 'a switch']),
    ['--host HOST', 'an address, or a path that ends with .sock'],
  ];
  return entries.map(([flag, text]) => flag.padEnd(40) + text).join('\n');
}

function chat(response, { messages }) {
  response.setHeader('content-type', 'text/event-stream');
  if (messages.at(-1).content === 'crash') process.exit(1);
  if (messages.at(-1).content === 'too long') {
    const message = 'the request exceeds the available context size';
    return response.end(`error: ${JSON.stringify({ code: 400, message })}\n\n`);
  }
  const event = (choice) => `data: ${JSON.stringify({ choices: [{ index: 0, ...choice }] })}\n\n`;
  response.write(event({ delta: { content: JSON.stringify(messages) } }));
  return response.end(`${event({ delta: {}, finish_reason: 'stop' })}data: [DONE]\n\n`);
}

async function answer(request, response) {
  let body = '';
  for await (const piece of request.setEncoding('utf8')) body += piece;
  const send = (status, json) => response.writeHead(status).end(JSON.stringify(json));
  if (request.url.includes('completion') && args.includes('--embeddings')) return send(501, {});
  const isSpared = fault().endsWith('GPU') && valueOf('--device') === 'none';
  const message = body.includes('unparsable') ? 'Failed to parse input' : !isSpared && fault();
  if (request.url.endsWith('completion') || request.url.endsWith('completions')) {
    if (message) return send(500, { error: { code: 500, message } });
  }
  if (request.url === '/v1/chat/completions') return chat(response, JSON.parse(body));
  const known = {
    '/health': {},
    '/completion': {},
    '/v1/models': { data: [{ id: valueOf('--alias'), owned_by: 'llamacpp' }] },
    '/props': { default_generation_settings: { n_ctx: Number(valueOf('--ctx-size')) } },
    '/tokenize': { tokens: [] },
  }[request.url];
  return send(known ? 200 : 404, known ?? {});
}

function serve() {
  appendFileSync(startsFile, `${JSON.stringify({ args, folder: process.cwd() })}\n`);
  if (!fault().endsWith('GPU')) rmSync(faultFile, { force: true });
  for (let i = 0; i < args.length; i++) {
    const name = args[i].slice(2);
    if ([...withValue, 'host'].includes(name)) i++;
    else if (!switches.includes(name)) throw new Error(`invalid argument: ${args[i]}`);
  }
  if (args.includes('--fail-on-gpu') && valueOf('--device') !== 'none') {
    console.error('error: out of memory');
    process.exit(1);
  }
  createServer(answer).listen(valueOf('--host'));
}

const printed = {
  '--help': help(),
  '--version': 'version: 7 (abcdef0)',
  '--list-devices': 'Available devices:\n  CUDA0: Fake Card (8000 MiB, 7000 MiB free)',
}[args[0]];
if (printed) console.log(printed);
else serve();
