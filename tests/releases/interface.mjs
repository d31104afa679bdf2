// The interface of a program, as facts by part and probe.
import { commands, configuration, help } from './command_probes.mjs';
import { engineRoutes, routes } from './route_probes.mjs';
import { Program } from './program.mjs';

export const parts = { help, commands, configuration, routes, engineRoutes };

/**
 * Runs the probes of one part. Resolves with a Map from the name of each probe to its `facts`, and
 * `isPromise`, which is false if the program does not have what the probe asks for.
 */
export async function observe(t, file, part) {
  const seen = new Map();
  await parts[part](new Program(t, file), (probe, facts, isPromise = true) => {
    if (seen.has(probe)) throw new Error(`two probes have the name ${probe}`);
    seen.set(probe, { facts, isPromise });
  });
  return seen;
}
