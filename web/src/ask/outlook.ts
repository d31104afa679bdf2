// Says how the devices that are here now would answer. Pure: no page, no network.
import { type Device, isHere, scriptsOf } from '../devices/device.ts';

export type Outlook =
  | { way: 'nobody' }
  /** The user has chosen a plan, or to stay on this device. */
  | { way: 'chosen' }
  | { way: 'alone'; name: string }
  | { way: 'exam'; count: number }
  | { way: 'vote'; kinds: string[] }
  /** One device answers every kind of question. */
  | { way: 'leader'; name: string; count: number }
  /** The device depends on the question, or the node does not say. */
  | { way: 'best'; count: number };

const mayBeAsked = (it: Device) =>
  it.isOwn || !(it.doesOwnWorkOnly || it.getsNoPrompts || it.upgrade || it.needsConsent);
const able = (devices: Device[]) =>
  devices.filter((it) => isHere(it) && it.model !== '' && mayBeAsked(it));

/**
 * Goes by the skills in the `wanted` script, or by the Latin ones while the node has none in it.
 * `isChosen` says that the user's settings decide who answers, and not the skills.
 */
export function outlookOf(devices: Device[], wanted: string, isChosen: boolean): Outlook {
  const here = able(devices);
  const count = here.length;
  if (!here[0]) return { way: 'nobody' };
  if (isChosen) return { way: 'chosen' };
  if (count === 1) return { way: 'alone', name: here[0].name };
  if (here.some((it) => it.exam === 'open')) return { way: 'exam', count };
  const all = here.flatMap((it) => it.skills);
  const [script] = scriptsOf(all, wanted);
  const skills = all.filter((it) => it.script === script);
  const kinds = [...new Set(skills.filter((it) => it.role === 'votes').map((it) => it.kind))];
  if (count > 2 && kinds.length) return { way: 'vote', kinds: kinds.sort() };
  const [leader, other] = here.filter((device) =>
    device.skills.some((it) => it.script === script && it.role === 'answers'),
  );
  return leader && !other ? { way: 'leader', name: leader.name, count } : { way: 'best', count };
}

/**
 * Returns whether these are the models of `murmur demo`, which know only a few kinds of questions.
 */
export function areToys(devices: Device[]): boolean {
  const sizes = able(devices)
    .map((it) => it.parameters)
    .filter((it) => it > 0);
  return sizes.length > 0 && Math.max(...sizes) < 10e6;
}
