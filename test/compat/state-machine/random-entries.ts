import { EntryKind, encodeOperation, isWrite, type Acl, type MultiPart, type Operation, encodeMessage } from '@grove/wire';
import { CLOSING_MARKER, Feature, ZOOKEEPER_MARKER, type Tree } from '@grove/tree';
import type { SeededRandom } from '@grove/test-kit';
import { Workload, USERS, digestOf } from '../../simulation/clients/workload';
import { KEY_MARKER, randomLogin, randomPolicyWrite } from './access-entries';
import { encodeWithNoData, type LoggedEntry, type LoggedOrigin } from './entry-bytes';
import { randomExport, randomImport } from './import-entries';

/** Entry kinds that are unknown below feature level 4, and one that no version knows. */
const LATER_KINDS = [EntryKind.import, EntryKind.purge, 100];
const ADDRESSES = ['ip:10.0.0.1', 'ip:10.0.0.9', 'ip:fe80::1'];
const NO_PERMISSIONS: Acl = { rights: 0, identity: { scheme: 'world', id: 'anyone' } };
/** From feature level 8, the response of this multi is stored apart from its request ID. */
const LARGE_RESPONSE: Operation = {
  type: 'multi',
  parts: [
    { type: 'create', path: '/large', data: new Uint8Array(300), kind: 'persistent', sequential: false },
    { type: 'getData', path: '/large' },
    { type: 'delete', path: '/large', version: null },
  ],
};
const EMPTY = { data: new Uint8Array(0), sequential: false } as const;
/** Writes whose effect changes at feature level 9: a recipe's parents and lock nodes, writes to those parents, and their deletion. */
const RECIPE_WRITES: readonly Operation[] = [
  { type: 'create', path: '/app/lock', ...EMPTY, kind: 'container', parents: true, forRecipe: true },
  { type: 'create', path: '/app/lock/holder-lock-', ...EMPTY, kind: 'ephemeral', sequential: true, parents: true, forRecipe: true },
  { type: 'setData', path: '/app', data: Uint8Array.of(1), version: null },
  { type: 'setAcl', path: '/app', acl: [{ ...NO_PERMISSIONS, rights: 15 }], aversion: null },
  { type: 'delete', path: '/app', version: null, subtree: true },
  { type: 'delete', path: '/app', version: null, subtree: true, breakLocks: true },
];

export interface RandomEntry {
  readonly timeMs: number;
  /** The clock correction that the entry's block carries, if any. */
  readonly clockOffsetMs: number | null;
  readonly origin: LoggedOrigin;
  readonly entry: LoggedEntry;
}

/**
 * Generates entries of every kind that the current version may log, including fields of later feature levels. It reuses the simulation's
 * workload, so operations added there are compared here too.
 */
export class RandomEntries {
  private readonly workload: Workload;
  private readonly preparation: LoggedEntry[];
  private readonly origins = [1, 2, 3].map((replica) => ({ replica, epoch: 1000, number: 0 }));
  private readonly sequences = new Map<number, number>();
  private readonly requests: LoggedEntry[] = [];
  private readonly sessions: number[] = [];
  private exportSteps: LoggedEntry[] = [];
  private timeMs = 1_700_000_000_000;

  /** @param featureLevel The highest feature level that generated entries raise the cluster to. */
  constructor(
    private readonly random: SeededRandom,
    private readonly featureLevel: number,
  ) {
    this.workload = new Workload(random.fork(), 'c', featureLevel >= Feature.put);
    this.preparation = this.workload.preparation().map((operation) => ({ kind: EntryKind.command, operation: encodeOperation(operation) }));
    if (featureLevel >= Feature.zookeeperImport && random.chance(0.3)) this.preparation.unshift(this.raise(), ...randomImport(random));
    if (featureLevel >= Feature.zookeeperExport && random.chance(0.5)) this.exportSteps = randomExport(random);
  }

  private raise(): LoggedEntry {
    return { kind: EntryKind.feature, operation: encodeMessage('peer.FeatureLevelRaised', { level: this.featureLevel }) };
  }

  private get hasPolicies(): boolean {
    return this.featureLevel >= Feature.accessPolicy;
  }

  /** Returns an identity that a client has authenticated as, or a marker that a replica adds. */
  private identity(): string {
    const { random } = this;
    if (random.chance(0.1)) return random.pick([CLOSING_MARKER, KEY_MARKER, ZOOKEEPER_MARKER]);
    return this.hasPolicies && random.chance(0.5) ? randomLogin(random, this.timeMs) : digestOf(random.pick(USERS));
  }

  /** Returns the next entry. `tree` is the state before that entry is applied. */
  next(tree: Tree): RandomEntry {
    const { random } = this;
    this.timeMs += random.chance(0.01) ? 400_000 : random.below(50);
    // Occasionally simulate a leader whose clock is behind.
    const timeMs = this.timeMs - (random.chance(0.05) ? 10_000 : 0);
    const entry = this.entry(tree);
    if (entry.kind === EntryKind.sessionOpen) this.sessions.push(tree.appliedZxid + 1);
    const clockOffsetMs = this.featureLevel >= Feature.clockOffset && random.chance(0.01) ? random.below(120_000) - 60_000 : null;
    const firstUncheckedZxid = entry.requestId === undefined ? 0 : random.below(tree.appliedZxid + 2);
    return { timeMs, clockOffsetMs, origin: { ...this.origin(), firstUncheckedZxid }, entry };
  }

  /**
   * Returns the origin of the next entry: usually one of three proposers, with its next sequence number. Occasionally the sequence number
   * is a duplicate or leaves a gap, or the proposer has an earlier or a new incarnation.
   */
  private origin(): LoggedOrigin {
    const { random } = this;
    const origin = random.pick(this.origins);
    const at = random.next();
    if (at < 0.01) return { ...origin, epoch: origin.epoch - 1 };
    if (at < 0.02) return { ...origin, number: origin.number + 2 };
    if (at < 0.03 && origin.number > 0) return { ...origin };
    if (at < 0.04) {
      origin.epoch++;
      origin.number = 0;
    }
    origin.number++;
    return { ...origin };
  }

  private entry(tree: Tree): LoggedEntry {
    const { random } = this;
    const first = this.preparation.shift();
    if (first !== undefined) return first;
    if (tree.featureLevel < this.featureLevel && random.chance(0.03)) return this.raise();
    const exportStep = this.exportSteps.length > 0 && random.chance(0.02) ? this.exportSteps.shift() : undefined;
    if (exportStep !== undefined) return exportStep;
    if (this.hasPolicies && random.chance(0.02)) return randomPolicyWrite(random);
    const at = random.next();
    if (at < 0.05 || this.sessions.length === 0) return this.sessionOpen();
    if (at < 0.08) return this.sessionAttach();
    if (at < 0.1) return this.sessionExpire(tree);
    if (at < 0.12)
      return { kind: EntryKind.reap, operation: encodeMessage('peer.ZnodesReaped', { znodes: tree.reapable(this.timeMs, 3) }) };
    if (at < 0.125)
      return {
        kind: EntryKind.feature,
        operation: encodeMessage('peer.FeatureLevelRaised', { level: random.below(this.featureLevel + 1) }),
      };
    if (at < 0.13) return { kind: EntryKind.clock, operation: new Uint8Array(0) };
    if (at < 0.14) return { kind: random.pick(LATER_KINDS), operation: random.bytes(random.below(20)) };
    if (at < 0.17 && this.requests.length > 0) return random.pick(this.requests);
    return random.chance(0.4) ? this.unaryWrite() : this.sessionWrite(tree);
  }

  /** Returns the fields of a write that take effect from feature level 8. Some of the lock sessions have ended. */
  private guards(): Pick<LoggedEntry, 'lockSessionId' | 'responseBytesMax'> {
    const { random } = this;
    return {
      lockSessionId: random.chance(0.1) ? random.pick(this.sessions) : 0,
      responseBytesMax: random.chance(0.3) ? 1 + random.below(2_000) : 0,
    };
  }

  private sessionOpen(): LoggedEntry {
    const { random } = this;
    const identities = random.chance(0.5) ? [random.pick(ADDRESSES)] : [];
    const operation = encodeMessage('peer.SessionOpened', { timeoutMs: 4_000 + random.below(30_000), secretHash: SECRET, identities });
    return { kind: EntryKind.sessionOpen, operation };
  }

  private sessionAttach(): LoggedEntry {
    const { random } = this;
    const operation = encodeMessage('peer.SessionAttached', {
      sessionId: random.pick(this.sessions),
      secretHash: random.chance(0.9) ? SECRET : random.bytes(32),
      identities: [random.pick(ADDRESSES)],
      ...(random.chance(0.3) && { superuser: random.chance(0.5) ? digestOf('anna') : '' }),
      ...(random.chance(0.3) && { generation: 1 + random.below(3) }),
    });
    return { kind: EntryKind.sessionAttach, operation };
  }

  private sessionExpire(tree: Tree): LoggedEntry {
    const { random } = this;
    const sessionIds = [random.pick(this.sessions), random.pick(this.sessions)];
    const generations = sessionIds.map((id) => (tree.session(id)?.generation ?? 1) - (random.chance(0.3) ? 1 : 0));
    return { kind: EntryKind.sessionExpire, operation: encodeMessage('peer.SessionsExpired', { sessionIds, generations }) };
  }

  /** Returns a write without a session sequence number. Some have a request ID, which may be repeated later. */
  private unaryWrite(): LoggedEntry {
    const { random } = this;
    const entry: LoggedEntry = {
      kind: EntryKind.command,
      operation: this.operation(random.chance(0.1) ? LARGE_RESPONSE : this.workload.plainWrite()),
      caller: random.chance(0.5) ? [random.pick(ADDRESSES), this.identity()] : [],
      ...(random.chance(0.2) && { sessionId: random.pick(this.sessions) }),
      quotaWarnsOnly: random.chance(0.3),
      ...this.guards(),
    };
    if (random.chance(0.5)) return entry;
    const identified = { ...entry, requestId: random.bytes(random.chance(0.95) ? 16 : 5) };
    this.requests.push(identified);
    // Reusing a request ID for a different operation must be rejected.
    if (random.chance(0.1)) this.requests.push({ ...identified, operation: this.operation(this.workload.plainWrite()) });
    return identified;
  }

  private sessionWrite(tree: Tree): LoggedEntry {
    const { random } = this;
    const sessionId = random.pick(this.sessions);
    const last = this.sequences.get(sessionId) ?? 0;
    const at = random.next();
    const sequence = at < 0.05 ? 0 : at < 0.1 ? last : at < 0.12 ? last + 2 : last + 1;
    if (sequence === last + 1) this.sequences.set(sessionId, sequence);
    const numbers = {
      sessionId,
      generation: random.chance(0.1) ? 0 : (tree.session(sessionId)?.generation ?? 1) - (random.chance(0.05) ? 1 : 0),
      sequence,
      acknowledgedSequence: random.chance(0.3) ? Math.max(0, last - random.below(4)) : 0,
      quotaWarnsOnly: random.chance(0.3),
      ...this.guards(),
    };
    const kind = random.next();
    if (kind < 0.05) return { ...numbers, kind: EntryKind.noop, operation: new Uint8Array(0), refusalCode: random.pick([-125, -127, -8]) };
    if (kind < 0.1) {
      const operation = encodeMessage('peer.SessionAuthenticated', { identities: [this.identity()] });
      return { ...numbers, kind: EntryKind.sessionAuth, operation };
    }
    if (kind < 0.11) return { ...numbers, kind: EntryKind.command, operation: encodeOperation({ type: 'close' }) };
    let operation = this.workload.next();
    while (!isWrite(operation.type)) operation = this.workload.next();
    return { ...numbers, kind: EntryKind.command, operation: this.operation(operation) };
  }

  /** Encodes an operation, which is sometimes replaced, extended with fields of a later feature level, or corrupted. */
  private operation(operation: Operation): Uint8Array {
    const { random } = this;
    if (random.chance(0.1)) return encodeOperation(random.pick(RECIPE_WRITES));
    if (operation.type === 'delete' && this.featureLevel >= Feature.expectedMzxid && random.chance(0.2)) {
      return encodeOperation({ ...operation, expectedMzxid: 1 + random.below(50) });
    }
    if (this.featureLevel >= Feature.put && random.chance(0.2)) return encodeOperation(withRestoreFields(operation, random));
    const at = random.next();
    if (at < 0.15) return encodeWithNoData(random.chance(0.5) ? withEmptyData(operation) : operation);
    if (at < 0.25) return encodeOperation(withEmptyAclEntry(operation));
    const bytes = encodeOperation(operation);
    if (at < 0.97) return bytes;
    const damaged = new Uint8Array(bytes);
    damaged[random.below(damaged.length)] = random.below(256);
    return damaged;
  }
}

const SECRET = new Uint8Array(32).fill(7);

/** Replaces all data with empty bytes, which is what a client sends for absent data. */
function withEmptyData(operation: Operation): Operation {
  const empty = (part: MultiPart): MultiPart =>
    part.type === 'create' || part.type === 'setData' ? { ...part, data: new Uint8Array(0) } : part;
  if (operation.type === 'multi') return { ...operation, parts: operation.parts.map(empty) };
  return operation.type === 'create' || operation.type === 'setData' ? { ...operation, data: new Uint8Array(0) } : operation;
}

/** Adds the conditions and the sequence counter that take effect from feature level 5, and the delete as owner of level 7. */
function withRestoreFields(operation: Operation, random: SeededRandom): Operation {
  const fields = () =>
    random.pick([
      { nextSequence: 1 + random.below(100) },
      { expectedAversion: random.below(2) },
      { expectedCzxid: 1 + random.below(20) },
      { asOwner: true },
    ]);
  if (operation.type === 'multi') return { ...operation, parts: operation.parts.map((part) => ({ ...part, ...fields() })) };
  return { ...operation, ...fields() };
}

/** Adds an entry without permissions to each ACL. */
function withEmptyAclEntry(operation: Operation): Operation {
  const and = (acl: readonly Acl[] | undefined): readonly Acl[] => [...(acl ?? []), NO_PERMISSIONS];
  if (operation.type === 'setAcl' || operation.type === 'create' || operation.type === 'put')
    return { ...operation, acl: and(operation.acl) };
  if (operation.type !== 'multi') return operation;
  return { ...operation, parts: operation.parts.map((part) => (part.type === 'create' ? { ...part, acl: and(part.acl) } : part)) };
}
