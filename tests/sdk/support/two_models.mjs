// An OpenAI server with a small and a large model, whose answers say who joined how many proposals.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const sizes = { 'small-1b': 1e9, 'large-70b': 70e9 };

/**
 * Starts the server. A model answers a question with a numbered draft, and a prompt with proposals
 * with "MODEL joined COUNT.". `joined` lists the proposals of each such prompt. A draft waits for
 * `beforeDraft(number)`.
 */
export async function startTwoModels(t, beforeDraft = () => {}) {
  const joined = [];
  let drafts = 0;
  const answerTo = async ({ model, messages }) => {
    const proposals = messages.at(-1).content.split('\n---\n').slice(1, -1);
    if (proposals.length === 0) {
      const number = ++drafts;
      await beforeDraft(number);
      return `Draft ${number} of ${model}.`;
    }
    joined.push(proposals.map((text) => text.trim()));
    return `${model} joined ${proposals.length}.`;
  };
  return { joined, flagsFor: await serveModels(t, sizes, answerTo) };
}

/**
 * Starts a server for the models in `parameters`, which has their sizes by name. `answerTo` gets
 * the body of a request, and returns a text or a whole delta. Returns a function that gives a
 * node's flags for one of the models.
 */
export async function serveModels(t, parameters, answerTo) {
  const server = createServer(async (request, response) => {
    if (request.url === '/v1/models') {
      const data = Object.entries(parameters).map(([id, n_params]) => ({ id, meta: { n_params } }));
      response.setHeader('Content-Type', 'application/json').end(JSON.stringify({ data }));
    } else if (request.url === '/v1/chat/completions') {
      const answer = await answerTo(await json(request));
      const delta = typeof answer === 'object' ? answer : { content: answer };
      const chunk = { choices: [{ index: 0, delta, finish_reason: 'stop' }] };
      response.setHeader('Content-Type', 'text/event-stream');
      response.end(`data: ${JSON.stringify(chunk)}\n\ndata: [DONE]\n\n`);
    } else {
      response.writeHead(404).end();
    }
  });
  t.after(() => server.close().closeAllConnections());
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${server.address().port}`;
  return (model) => ['--engine', url, '--engine-model', model];
}
