import { electorateOf, isQuorum, type ClusterConfig, type ReplicaId } from '@grove/raft';

/** Identifies a block. The checksum also covers all earlier blocks. The block at array position n has the index n + 1. */
interface BlockId {
  readonly term: number;
  readonly chain: number;
}

interface View {
  readonly term: number;
  readonly isLeader: boolean;
  readonly isDamaged: boolean;
  readonly commitIndex: number;
  readonly applied: number;
  /** The log, including writes that are not durable yet. */
  readonly log: readonly BlockId[];
  readonly disk: readonly BlockId[];
  /** The configuration with which the replica would restart. */
  readonly diskConfig: ClusterConfig;
}

/** A replica's state after a step, and the reads that started or ended in that step. An index of null is a failed read. */
export interface Observation {
  readonly id: ReplicaId;
  readonly view: View;
  readonly reads: readonly { readonly token: number; readonly index: number | null | 'started' }[];
}

/** Everything that the invariants need to know about a run so far. */
export interface History {
  /** The latest view of each replica. */
  readonly views: Readonly<Record<ReplicaId, View>>;
  /** The leader of each term. */
  readonly leaders: Readonly<Record<number, ReplicaId>>;
  /** Every block that any replica has considered committed, and the lowest term in which one did. */
  readonly committed: readonly { readonly chain: number; readonly inTerm: number }[];
  /** For each read in progress, the highest committed index when it started. */
  readonly reads: readonly { readonly id: ReplicaId; readonly token: number; readonly floor: number }[];
}

export const EMPTY_HISTORY: History = { views: {}, leaders: {}, committed: [], reads: [] };

export class Violation extends Error {
  constructor(invariant: string, detail: string) {
    super(`${invariant}: ${detail}`);
  }
}

/** Returns the history after a step. Throws a Violation if the step breaks an invariant. */
export function extend(before: History, observation: Observation): History {
  const { id, view } = observation;
  const committed = recordCommits(before, observation);
  const history = {
    views: { ...before.views, [id]: view },
    leaders: recordLeader(before, observation),
    committed,
    reads: recordReads(before, observation, committed.length),
  };
  for (const [other, otherView] of Object.entries(history.views)) {
    checkLogMatching(id, view, Number(other), otherView);
    checkLeaderCompleteness(history, Number(other), otherView);
  }
  for (const [other, otherView] of Object.entries(history.views)) checkDurability(history, Number(other), otherView);
  return history;
}

function recordLeader({ leaders }: History, { id, view }: Observation): History['leaders'] {
  if (!view.isLeader) return leaders;
  const other = leaders[view.term] ?? id;
  if (other !== id) throw new Violation('election safety', `replicas ${other} and ${id} were both elected in term ${view.term}`);
  return { ...leaders, [view.term]: id };
}

function recordCommits(history: History, { id, view }: Observation): History['committed'] {
  const committed = [...history.committed];
  for (let at = 0; at < Math.max(view.commitIndex, view.applied); at++) {
    const chain = view.log[at]?.chain;
    const earlier = committed[at];
    if (chain === undefined || chain !== (earlier?.chain ?? chain)) {
      throw new Violation('state machine safety', `replica ${id} committed index ${at + 1} without the block that was committed there`);
    }
    committed[at] = { chain, inTerm: Math.min(view.term, earlier?.inTerm ?? Infinity) };
  }
  return committed;
}

function recordReads(history: History, { id, reads }: Observation, commitIndex: number): History['reads'] {
  let open = [...history.reads];
  for (const { token, index } of reads) {
    if (index === 'started') {
      open.push({ id, token, floor: history.committed.length });
      continue;
    }
    const read = open.find((candidate) => candidate.id === id && candidate.token === token);
    if (read === undefined) throw new Violation('linearizable reads', `replica ${id} completed a read that is not in progress`);
    if (index !== null && (index < read.floor || index > commitIndex)) {
      throw new Violation(
        'linearizable reads',
        `replica ${id} got read index ${index}, but the commit index was ${read.floor} when the read started and is ${commitIndex} now`,
      );
    }
    open = open.filter((other) => other !== read);
  }
  return open.sort((a, b) => a.id - b.id || a.token - b.token);
}

function checkLogMatching(id: ReplicaId, view: View, other: ReplicaId, { log }: View): void {
  const at = view.log.findIndex(({ term, chain }, position) => log[position]?.term === term && log[position].chain !== chain);
  if (at === -1) return;
  throw new Violation('log matching', `the logs of replicas ${id} and ${other} have the same term at index ${at + 1}, but differ`);
}

function checkLeaderCompleteness({ committed }: History, id: ReplicaId, view: View): void {
  const at = committed.findIndex(({ chain, inTerm }, position) => inTerm <= view.term && view.log[position]?.chain !== chain);
  if (!view.isLeader || at === -1) return;
  throw new Violation('leader completeness', `replica ${id} leads term ${view.term} without the committed index ${at + 1}`);
}

/** Checks leader completeness ahead of time: if all replicas lost power now, none that lacks a committed block could win an election. */
function checkDurability({ committed, views }: History, id: ReplicaId, { disk, diskConfig, isDamaged }: View): void {
  const at = committed.findIndex(({ chain }, position) => disk[position]?.chain !== chain);
  const electorate = electorateOf(diskConfig);
  if (at === -1 || isDamaged || !electorate.flat().includes(id)) return;
  const wouldVote = (voter: ReplicaId): boolean => {
    const view = views[voter];
    if (view === undefined || view.isDamaged) return false;
    const termsAhead = (view.disk.at(-1)?.term ?? 0) - (disk.at(-1)?.term ?? 0);
    return termsAhead < 0 || (termsAhead === 0 && view.disk.length <= disk.length);
  };
  if (!isQuorum(electorate, wouldVote)) return;
  const voters = [...new Set(electorate.flat())].filter(wouldVote).join(' and ');
  throw new Violation('durability', `replicas ${voters} could elect replica ${id}, whose disk lacks the committed index ${at + 1}`);
}
