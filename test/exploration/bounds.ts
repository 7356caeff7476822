import type { ReplicaId } from '@grove/raft';

/** The events whose number is limited. Deliveries, message loss and disk syncs are unlimited. */
export const LIMITED_EVENTS = [
  'writes',
  'reads',
  'elections',
  'heartbeats',
  'resets',
  'restarts',
  'damages',
  'transfers',
  'changes',
] as const;

export type LimitedEvent = (typeof LIMITED_EVENTS)[number];

export const LIMIT_BITS = 3;
export const LIMIT_MAX = 2 ** LIMIT_BITS - 1;

const FLAGS: readonly string[] = ['coldStart', 'learner', 'earlyCommit', 'largeBlocks'] satisfies (keyof Bounds)[];

/** A finite part of the state space. Each limit, from 0 to 7, applies to the whole cluster and defaults to 0. */
export interface Bounds extends Partial<Record<LimitedEvent, number>> {
  /** Starts with empty logs and no leader. By default, replica 1 leads term 1 and every replica has committed its no-op entry. */
  readonly coldStart?: boolean;
  /** Starts with replica 3 as a learner. */
  readonly learner?: boolean;
  /** The replicas whose disk writes complete in steps of their own. The other disks sync immediately. */
  readonly slowDisks?: readonly ReplicaId[];
  /** Clients of both followers wait for every write, so that the followers may commit it early. */
  readonly earlyCommit?: boolean;
  /** An append carries at most one block, as if every block were large. */
  readonly largeBlocks?: boolean;
}

/** The bounds of a default run, by name. Each combines the events that interact, because all of them together cannot be exhausted. */
export const BOUNDS: Readonly<Record<string, Bounds>> = {
  replication: { writes: 2, reads: 1 },
  retransmission: { writes: 2, heartbeats: 1, resets: 1 },
  'early-commit': { writes: 1, reads: 1, earlyCommit: true, slowDisks: [1, 2, 3] },
  'early-commit-election': { writes: 1, elections: 1, earlyCommit: true },
  damage: { writes: 1, damages: 1, heartbeats: 1 },
  'damage-twice': { writes: 1, damages: 2, heartbeats: 1, earlyCommit: true },
  'damage-large-blocks': { writes: 2, damages: 1, largeBlocks: true },
  'damage-early-commit': { writes: 2, damages: 1, earlyCommit: true, slowDisks: [1, 2, 3] },
  'damage-election': { damages: 1, elections: 1 },
  bootstrap: { coldStart: true, elections: 1, restarts: 1, slowDisks: [1, 2, 3] },
  'election-read': { reads: 1, elections: 1 },
  transfer: { writes: 1, transfers: 1, earlyCommit: true },
  'transfer-restart': { transfers: 1, restarts: 1 },
  removal: { changes: 1, elections: 1 },
  promotion: { learner: true, changes: 1, elections: 1 },
  'change-damage': { writes: 1, changes: 1, damages: 1, earlyCommit: true },
  // The default state limit stops these two early.
  'two-elections': { elections: 2 },
  everything: { writes: 1, reads: 1, elections: 1, heartbeats: 1, restarts: 1, damages: 1, transfers: 1, changes: 1, earlyCommit: true },
};

export function describeBounds(bounds: Bounds): string {
  return Object.entries(bounds)
    .map(([name, value]) => (value === true ? name : `${name}=${String(value)}`))
    .join(' ');
}

/** Returns the bounds with this name, or parses the format of `describeBounds`. */
export function parseBounds(text: string): Bounds {
  const named = Object.entries(BOUNDS).find(([name]) => name === text);
  if (named !== undefined) return named[1];
  const settings = text.split(' ').map((setting) => {
    const [name = '', value = ''] = setting.split('=');
    if (FLAGS.includes(setting)) return [name, true];
    if (/^slowDisks=[1-3](,[1-3])*$/.test(setting)) return [name, value.split(',').map(Number)];
    if (LIMITED_EVENTS.some((event) => event === name) && /^\w+=\d$/.test(setting) && Number(value) <= LIMIT_MAX)
      return [name, Number(value)];
    throw new Error(
      `unknown bounds or setting '${setting}'; use a name from --help, or ${FLAGS.join(', ')}, slowDisks=ID,… and EVENT=0…${LIMIT_MAX} for ${LIMITED_EVENTS.join(', ')}`,
    );
  });
  return Object.fromEntries(settings) as Bounds;
}
