// A device as the page shows it, and what is known about its model. Pure: no page, no network.
import type { Coded } from '../coded.ts';

export const deviceTypes = [
  'desktop',
  'laptop',
  'server',
  'board',
  'phone',
  'tablet',
  'virtual',
  'container',
  'unknown',
] as const;
export type DeviceType = (typeof deviceTypes)[number];

export interface Skill {
  kind: string;
  /**
   * The script of the questions, such as "chinese". A model can be good in one and bad in another.
   */
  script: string;
  accuracy: number;
  /** The accuracy rests on answers that were compared, examined (and passed), and judged. */
  checked: number;
  examined?: number;
  passed?: number;
  judged?: number;
  /** The device's part in answering this kind of question while nobody is busy. */
  role?: 'answers' | 'votes' | '';
}

/** The layers of a split model that a member holds, or lets another hold. */
export interface Holding {
  /** Empty: a member that this node does not know. */
  member: string;
  layers: number;
  bytes: number; // 0: unknown
}

export interface Device {
  /** Its name in the API. */
  id: string;
  /** Its name for people. */
  name: string;
  isNamedByOwner: boolean;
  canBeRenamed: boolean;
  type: DeviceType;
  memoryBytes: number; // 0: unknown
  state: string;
  isOwn: boolean;
  /** Empty: it has none. Undefined: not known. */
  model?: string;
  parameters: number; // 0: unknown
  onGpu: boolean;
  speed: number; // tokens per second; 0: unknown
  /** The devices of its split model, itself first. Empty: its model is not split. */
  standsOn: Holding[];
  /** The memory that its model waits for. */
  missingBytes: number;
  /** The memory that it offers now. Undefined: it does not lend. */
  offerBytes?: number;
  /** The part of another member's model that it holds. */
  lease?: Holding;
  skills: Skill[];
  exam: string; // "open", "done", "off"; empty: unknown
  isOutvoted: boolean;
  /** Its owner keeps it from taking the work of others. */
  doesOwnWorkOnly: boolean;
  /** This node's owner has not named it among the devices that may see the prompts. */
  getsNoPrompts: boolean;
  /** The device with the older protocol: the member, or this one. They do not work together. */
  upgrade?: 'it' | 'this';
  /** Its engine is a server outside the home. */
  isOutside: boolean;
  /** It is outside, and this node's owner has not agreed that it gets the prompts. */
  needsConsent: boolean;
  /** What it does for the cluster now, and what would add more. */
  adds?: Coded;
  couldAdd?: Coded;
  /** The member whose model `couldAdd` advises. */
  copyFrom?: string;
  /** How many answers to this node's users it has written. */
  answers: number;
  running: number;
  waiting: number;
}

export const isHere = ({ state }: Device) => state === 'alive' || state === 'up';

export const evidenceOf = ({ checked, examined = 0, judged = 0 }: Skill) =>
  checked + examined + judged;

/** Returns whether the accuracy rests on enough answers to be more than a guess. */
export const isMeasured = (skill: Skill) => evidenceOf(skill) >= 6;

/** Returns the kinds of question that a model is good at, by the rule of `murmur peers`. */
export const strengthsOf = (skills: Skill[]) =>
  skills.filter((it) => isMeasured(it) && it.accuracy >= 0.6).map((it) => it.kind);

/** Returns the scripts of these skills: `first`, then Latin, then the others. */
export const scriptsOf = (skills: Skill[], first: string) =>
  [...new Set([first, 'latin', ...skills.map((it) => it.script)])].filter((script) =>
    skills.some((it) => it.script === script),
  );
