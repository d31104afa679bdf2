// Turns what a program answers into facts: short texts that a caller can rely on.
// A later release may add facts, but must not lose any.

function* fieldFacts(value, path) {
  // A field that is null has no type to rely on yet.
  if (path) yield path;
  // Whether a model lacks memory depends on the machine.
  if (value === null || path.endsWith('.lacks_coded')) return;
  if (Array.isArray(value)) {
    yield `${path}:array`;
    for (const item of value) yield* fieldFacts(item, `${path}[]`);
  } else if (typeof value === 'object') {
    for (const [key, inner] of Object.entries(value)) yield* fieldFacts(inner, `${path}.${key}`);
  } else {
    yield `${path}:${typeof value}`;
  }
}

/** Returns the JSON values in a text that is JSON, JSON lines or server-sent events. */
export function valuesIn(text) {
  try {
    return [JSON.parse(text)];
  } catch {
    const lines = text.split('\n').map((line) => line.replace(/^data: /, ''));
    return lines.filter((line) => line.startsWith('{')).map((line) => JSON.parse(line));
  }
}

/** Returns the path of each field in the JSON of a text, without and with its type. */
export const fieldsIn = (text) => valuesIn(text).flatMap((value) => [...fieldFacts(value, '')]);

/** Returns the names of the flags in a help text, and the default of each. */
export function flagsIn(help) {
  return help.split('\n').flatMap((line) => {
    const names = line.match(/^ {2}(-[-\w]+(?:, ?-[-\w]+)*)/)?.[1].split(/, ?/) ?? [];
    // The default of --jobs is the number of this machine's cores.
    const byDefault = !names.includes('--jobs') && line.match(/ \[([^\]]+)\]$/)?.[1];
    return names.length > 0 && byDefault ? [...names, `${names.at(-1)}=${byDefault}`] : names;
  });
}

/** Returns the type of each metric in Prometheus' text format, and each series with its labels. */
export function metricsIn(text) {
  return text.split('\n').flatMap((line) => {
    const [, family, type] = line.match(/^# TYPE (\w+) (\w+)/) ?? [];
    if (family) return [`${family}:${type}`];
    const [, series, labels = ''] = line.match(/^(\w+)(\{.*\})? /) ?? [];
    const names = [...labels.matchAll(/[{,](\w+)="/g)].map(([, name]) => name);
    return series ? [`${series}{${names.sort()}}`] : [];
  });
}

/**
 * Returns the facts of an HTTP response: status, media type, events, fields and error code. With
 * `hasJson`, it has fields whatever its media type.
 */
export async function responseFacts(response, { hasJson = false } = {}) {
  const text = await response.text();
  const type = response.headers.get('content-type')?.split(';')[0] ?? 'none';
  const facts = [`status=${response.status}`, `type=${type}`];
  if (!hasJson && !/json|event-stream/.test(type)) return facts;
  const events = [...text.matchAll(/^event: (\S+)/gm)].map(([, name]) => `event=${name}`);
  const codes = valuesIn(text).flatMap(({ error }) => (error?.code ? [`code=${error.code}`] : []));
  return [...facts, ...events, ...codes, ...fieldsIn(text)];
}

/** Returns the facts sorted, each once, and without those that a longer one implies. */
export function essential(facts) {
  const all = [...new Set(facts)].sort();
  const isImplied = (path) =>
    /^[.[]/.test(path) &&
    all.some((other) => other.startsWith(path) && /^[.:[]/.test(other.slice(path.length)));
  return all.filter((fact) => !isImplied(fact));
}
