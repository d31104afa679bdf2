// Finds out what a member offers its owner below /murmur. Calls note(probe, facts) for every probe.
import { atTheLatest } from '../sdk/support/patience.mjs';
import { fieldsIn } from './facts.mjs';
import { prober } from './work_probes.mjs';

/** Resolves with the names of the first events of /murmur/events, and the fields of each. */
async function firstEvents(response) {
  let text = '';
  const whole = () => [...text.matchAll(/^event: (\w+)\ndata: (.*)\n/gm)];
  for await (const piece of response.body.pipeThrough(new TextDecoderStream())) {
    text += piece;
    if (whole().length >= 3) break;
  }
  // The probes of the routes that these events repeat have the deeper fields.
  const outer = (data) => fieldsIn(data).filter((fact) => /^\.\w+$/.test(fact));
  return whole()
    .flatMap(([, name, data]) => outer(data).map((field) => `event=${name}${field}`))
    .filter((fact) => fact !== 'event=models.disk_bytes'); // it has no meaning here
}

/** Requires that the other member is `attic`. */
export async function ownership(node, note) {
  const probe = prober(node, note);
  const signal = AbortSignal.timeout(atTheLatest(60_000));
  const events = await fetch(`${node.url}/murmur/events`, { signal });
  note('GET /murmur/events', events.ok ? await firstEvents(events) : [], events.ok);

  const messages = [{ role: 'user', content: 'Sum?' }];
  const asked = await node.post('/v1/chat/completions', { messages, murmur: { trace: true } });
  const { run } = (await asked.json()).murmur;
  const verdict = { run, right: true };
  const unknown = { ...verdict, run: '0123456789abcdef' };
  const probes = [
    ['verdicts', verdict],
    ['verdicts (unknown run)', unknown, 404],
    ['rename', { display_name: 'Küche' }],
    ['rename (member)', { member: 'attic', display_name: 'Loft' }],
    ['rename (too long)', { display_name: 'a'.repeat(65) }, 400],
    ['rename (taken)', { display_name: 'attic' }, 409],
    ['lend', { bytes: 0 }],
    ['chats', { keep: false }],
    ['context', { tokens: 1 }],
    ['admit (nobody waits)', { digits: '568412' }, 409],
    ['remove (unknown)', { member: 'absent' }, 409],
    ['models/stop', {}],
    // Opening the link would listen on this machine's network.
    ['phone/close', {}],
  ];
  for (const [name, body, status] of probes) await probe(`POST /murmur/${name}`, { body, status });
  await probe('GET /murmur/chats');
  await probe('GET /murmur/phone');
  await probe('GET /murmur/setup');
  await probe('GET /murmur/arrangements');
  await probe('POST /murmur/arrangements (unknown)', { body: { model: 'absent' }, status: 409 });
}
