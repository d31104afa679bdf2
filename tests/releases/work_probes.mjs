// Finds out what a node offers for work that takes several requests: files, batches, responses in
// the background, repeated requests and documents. Each function calls note(probe, facts).
import { eventually } from '../sdk/support/murmur.mjs';
import { responseFacts } from './facts.mjs';
import { shed } from './inputs.mjs';
import { patienceMs } from './program.mjs';

const completions = '/v1/chat/completions';
const question = { model: 'murmur', messages: [{ role: 'user', content: 'Sum?' }] };

/**
 * Returns a function that sends a probe such as "GET /v1/files/ID (variant)", and resolves with the
 * JSON of a success. A probe with a `status` is a promise only if it gets that one.
 */
export function prober(node, note) {
  return async (name, { id, body, headers, status = 200 } = {}) => {
    const [method, path] = name.split(' ');
    const isJson = body?.constructor === Object;
    const response = await fetch(node.url + path.replace('ID', id), {
      method,
      headers: { ...(isJson && { 'Content-Type': 'application/json' }), ...headers },
      body: isJson ? JSON.stringify(body) : body,
    });
    const value = response.clone().json();
    value.catch(() => {}); // not every answer is JSON
    const replayed = response.headers.has('idempotent-replayed') ? ['replayed'] : [];
    note(name, [...(await responseFacts(response)), ...replayed], response.status === status);
    return response.ok ? value.catch(() => undefined) : undefined;
  };
}

const outline = /^(status|type)=|^(\.data\[\])?\.(id|object|status|has_more):|\.reading\.way:/;

/** The same for answers that depend on how far the work is, or whose fields another probe has. */
function briefProber(node, note) {
  const isKept = (fact) => outline.test(fact);
  return prober(node, (name, facts, isPromise) => note(name, facts.filter(isKept), isPromise));
}

const completed = (node, path) =>
  eventually(async () => (await node.get(path)).status === 'completed', path, patienceMs);

function form(purpose, name, text) {
  const body = new FormData();
  body.set('purpose', purpose);
  body.set('file', new Blob([text]), name);
  return body;
}

export async function batches(node, note) {
  const probe = prober(node, note);
  const brief = briefProber(node, note);
  const line = { custom_id: 'q1', method: 'POST', url: completions, body: question };
  const lines = `${JSON.stringify(line)}\nno JSON\n`;
  const file = await probe('POST /v1/files', { body: form('batch', 'in.jsonl', lines) });
  if (!file) return;
  await probe('GET /v1/files?purpose=batch&limit=1&order=asc');
  await probe('GET /v1/files/ID', { id: file.id });

  const order = { input_file_id: file.id, endpoint: completions, completion_window: '24h' };
  const kept = { anchor: 'created_at', seconds: 3600 };
  const options = { metadata: { a: 'b' }, output_expires_after: kept, murmur: { models: 'any' } };
  const { id } = await brief('POST /v1/batches', { body: { ...order, ...options } });
  await completed(node, `/v1/batches/${id}`);
  const batch = await probe('GET /v1/batches/ID', { id });
  await brief('GET /v1/batches?limit=1');
  await brief('POST /v1/batches/ID/cancel', { id });
  const download = async (name, path) => {
    const response = await fetch(node.url + path);
    note(name, await responseFacts(response, { hasJson: true }), response.ok);
  };
  await download('GET /v1/batches/ID/results', `/v1/batches/${id}/results`);
  for (const kind of ['output', 'error']) {
    const path = `/v1/files/${batch[`${kind}_file_id`]}/content`;
    await download(`GET /v1/files/ID/content (${kind})`, path);
  }

  const rows = form('user_data', 'in.csv', 'n,text\n1,Sum?\n');
  const table = await probe('POST /v1/files (user_data)', { body: rows });
  const task = { prompt: 'Say', format: 'csv', column: 'text', labels: ['41', '42'] };
  const body = { ...order, input_file_id: table.id, murmur: { task } };
  const ofTask = await brief('POST /v1/batches (task)', { body });
  await completed(node, `/v1/batches/${ofTask.id}`);
  const results = await (await fetch(`${node.url}/v1/batches/${ofTask.id}/results`)).text();
  note('GET /v1/batches/ID/results (task)', [`columns=${results.split('\n')[0]}`]);

  await probe('DELETE /v1/batches/ID', { id });
  await probe('DELETE /v1/files/ID', { id: file.id });
  await probe('GET /v1/batches/ID (deleted)', { id, status: 404 });
  await probe('GET /v1/files/ID (deleted)', { id: file.id, status: 404 });
  await probe('POST /v1/files (purpose)', { body: form('absent', 'a.txt', 'a'), status: 400 });
}

export async function background(node, note) {
  const probe = prober(node, note);
  const body = { model: 'murmur', input: 'Sum?', background: true };
  const brief = briefProber(node, note);
  const begun = await brief('POST /v1/responses (background)', { body });
  if (!begun?.background) return;
  const { id } = begun;
  await completed(node, `/v1/responses/${id}`);
  await probe('GET /v1/responses/ID', { id });
  await probe('GET /v1/responses/ID?stream=true&starting_after=0', { id });
  await brief('POST /v1/responses/ID/cancel', { id });
  await probe('DELETE /v1/responses/ID', { id });
  await probe('GET /v1/responses/ID (deleted)', { id, status: 404 });
}

export async function repeats(node, note) {
  const probe = prober(node, note);
  const headers = { 'Idempotency-Key': 'once' };
  await probe(`POST ${completions} (with a key)`, { body: question, headers });
  await probe(`POST ${completions} (repeated key)`, { body: question, headers });
  const body = { ...question, seed: 2 };
  await probe(`POST ${completions} (reused key)`, { body, headers, status: 422 });
}

export async function documents(node, note) {
  const probe = prober(node, note);
  const uploaded = await probe(`POST /murmur/documents?name=${shed.name}`, { body: shed.text });
  if (!uploaded) return;
  const text = { type: 'text', text: shed.question };
  const asking = (part, more) => ({
    model: 'murmur:lookup',
    messages: [{ role: 'user', content: [part, text] }],
    ...more,
  });
  const chat = (variant, file, more, { status, send = probe } = {}) =>
    send(`POST ${completions} (${variant})`, {
      body: asking({ type: 'file', file: { filename: shed.name, ...file } }, more),
      status,
    });
  const byId = { file_id: uploaded.id };
  await chat('file, murmur:minions', byId, { model: 'murmur:minions' });
  for (const model of ['murmur', 'murmur:lookup', 'murmur:read-all', 'murmur:minion', 'local']) {
    await chat(`file, ${model}`, byId, { model }, { send: briefProber(node, note) });
  }
  const data = `data:text/plain;base64,${Buffer.from(shed.text).toString('base64')}`;
  const murmur = { trace: 'stream', sources: 'apart', long_input: 'refuse' };
  await chat('file_data, stream', { file_data: data }, { stream: true, murmur });
  await chat('unknown file', { file_id: 'doc-0' }, {}, { status: 404 });

  const source = { type: 'text', media_type: 'text/plain', data: shed.text };
  const block = { type: 'document', title: shed.name, source };
  await probe('POST /v1/messages (document)', { body: asking(block, { max_tokens: 64 }) });
  const content = [
    { type: 'input_file', filename: shed.name, file_data: data },
    { ...text, type: 'input_text' },
  ];
  const body = { model: 'murmur:lookup', input: [{ role: 'user', content }] };
  await probe('POST /v1/responses (input_file)', { body });

  const library = '/murmur/library';
  const file = `${library}?name=home&file=${shed.name}`;
  if (!(await probe(`POST ${file}&stamp=1&local=true`, { body: shed.text }))) return;
  await probe(`GET ${library}`);
  await probe(`GET ${library}?name=home`);
  await chat('library', { file_id: 'library-home' }, {}, { send: briefProber(node, note) });
  await probe(`DELETE ${file}`);
  await fetch(`${node.url}${file}&stamp=2`, { method: 'POST', body: shed.text });
  await probe(`DELETE ${library}?name=home`);
  await probe('DELETE /murmur/documents?id=ID', { id: uploaded.id });
}
