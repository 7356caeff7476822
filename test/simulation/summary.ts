import type { SeedOutcome } from './worker';

/** Coverage requirement: events that must occur at least once across all seeds. */
const REQUIRED = [
  'elections',
  'truncations',
  'snapshotInstalls',
  'crashesBetweenEffects',
  'reaped',
  'subtreesDeleted',
  'refusedByAcl',
  'refusedByQuota',
  'repeatedRequestIds',
  'streamsResumed',
  'sessionsMoved',
  'sessionsExpired',
  'pagesContinued',
  'watchesRemoved',
  'readOnlyReads',
  'readOnlyRefusals',
  'sessionsClosed',
  'membershipChanges',
  'membersAdded',
  'membersMoved',
  'jointChanges',
  'straysStarted',
  'copiesStarted',
  'copiesEnded',
  'membershipDone',
  'membershipRefused',
  'divergencesNoticed',
  'versionsChanged',
  'versionsRefused',
  'journalsReplayed',
  'journalsDamaged',
  'changesRecorded',
  'historyGaps',
  'purges',
  'preferredTransfers',
  'livenessPeriods',
  'clientsRescued',
  'eventBatches',
  'attachBacklogs',
] as const;

const COUNTED = [
  'elections',
  'truncations',
  'snapshotInstalls',
  'crashes',
  'crashesBetweenEffects',
  'volumesLost',
  'entries',
  'writesAnswered',
  'readsAnswered',
  'watchEvents',
  'streamEvents',
  'streamsResumed',
  'watchesLost',
  'unaryAnswered',
  'unaryRepeated',
  'sessions',
  'sessionsMoved',
  'sessionsExpired',
  'reaped',
  'subtreesDeleted',
  'refusedByAcl',
  'refusedByQuota',
  'repeatedRequestIds',
  'diskFaults',
  'pagesContinued',
  'watchesRemoved',
  'readOnlyStarts',
  'readOnlyReads',
  'readOnlyRefusals',
  'sessionsClosed',
  'membershipChanges',
  'membersAdded',
  'membersMoved',
  'jointChanges',
  'straysStarted',
  'copiesStarted',
  'copiesEnded',
  'membershipDone',
  'membershipRefused',
  'divergencesNoticed',
  'versionsChanged',
  'versionsRefused',
  'journalsReplayed',
  'journalsDamaged',
  'changesRecorded',
  'historyGaps',
  'purges',
  'preferredTransfers',
  'livenessPeriods',
  'clientsRescued',
  'eventBatches',
  'attachBacklogs',
  'events',
] as const;

const NAMES: Readonly<Record<(typeof COUNTED)[number], string>> = {
  elections: 'elections',
  truncations: 'truncations',
  snapshotInstalls: 'snapshot installs',
  crashes: 'crashes',
  crashesBetweenEffects: 'crashes between effects',
  volumesLost: 'data directories wiped or corrupted',
  entries: 'entries',
  writesAnswered: 'write responses',
  readsAnswered: 'read responses',
  watchEvents: 'watch events',
  sessions: 'sessions',
  reaped: 'container and TTL znodes reaped',
  subtreesDeleted: 'subtrees deleted',
  refusedByAcl: 'writes rejected by an ACL',
  refusedByQuota: 'writes rejected by a quota',
  repeatedRequestIds: 'duplicate request IDs in the log',
  streamEvents: 'Watch stream events',
  streamsResumed: 'Watch streams resumed from a cursor',
  watchesLost: 'watches lost to history compaction',
  unaryAnswered: 'unary responses',
  unaryRepeated: 'responses to retried unary calls',
  sessionsMoved: 'sessions moved to another connection',
  sessionsExpired: 'sessions expired',
  pagesContinued: 'follow-up pages of children',
  watchesRemoved: 'watches removed',
  readOnlyStarts: 'sessions served without a leader',
  readOnlyReads: 'reads without a leader',
  readOnlyRefusals: 'requests rejected for lack of a leader',
  sessionsClosed: 'sessions closed by their clients',
  membershipChanges: 'membership changes by an operator',
  membersAdded: 'replicas added after bootstrap',
  membersMoved: 'replicas moved to a new address',
  jointChanges: 'joint configurations committed',
  straysStarted: 'stray processes started with an existing replica ID',
  copiesStarted: 'replicas cloned from a copied data directory',
  copiesEnded: 'cloned replicas that detected the copy and exited',
  membershipDone: 'successful membership requests',
  membershipRefused: 'membership requests rejected or with unknown outcome',
  divergencesNoticed: 'diverged replicas detected',
  versionsChanged: 'restarts in a different version',
  versionsRefused: 'downgrades refused after the feature level was raised',
  journalsReplayed: 'startups that replayed the journal',
  journalsDamaged: 'journals lost or corrupted',
  diskFaults: 'disks slow, hung, failed or full',
  changesRecorded: 'changes recorded in a history',
  historyGaps: 'history gaps after a snapshot install',
  purges: 'confirmed purges',
  preferredTransfers: 'transfers to a preferred leader',
  livenessPeriods: 'periods with a healthy majority and continuing faults',
  clientsRescued: 'clients that left an impaired replica',
  eventBatches: 'ticks that batched the events of many clients',
  attachBacklogs: 'backlogs of attach requests',
  events: 'simulated events',
};

export interface FoundViolation {
  readonly seed: number;
  readonly invariant: string;
  readonly message: string;
}

/** Aggregates the results of many seeds. */
export class Summary {
  seeds = 0;
  simulatedMs = 0;
  readonly violations: FoundViolation[] = [];
  readonly counts = Object.fromEntries(COUNTED.map((name) => [name, 0])) as Record<(typeof COUNTED)[number], number>;
  add(outcome: SeedOutcome): void {
    this.seeds++;
    if (!outcome.ok) {
      this.violations.push({ seed: outcome.seed, invariant: 'exception', message: outcome.message });
      return;
    }
    const { result } = outcome;
    this.simulatedMs += result.simulatedMs;
    for (const name of COUNTED) this.counts[name] += result[name];
    if (result.violation !== null) {
      this.violations.push({
        seed: result.seed,
        invariant: result.violation.invariant,
        message: `at ${result.violation.atMs} ms: ${result.violation.message}`,
      });
    }
  }

  /** Returns the required kinds of event that no seed produced. */
  missing(): string[] {
    return REQUIRED.filter((name) => this.counts[name] === 0).map((name) => NAMES[name]);
  }

  /** Formats one line per statistic. The last line is `N seeds, M violations`. */
  lines(): string[] {
    const lines = COUNTED.map((name) => `${String(this.counts[name]).padStart(12)} ${NAMES[name]}`);
    lines.push(`${(this.simulatedMs / 3_600_000).toFixed(2).padStart(12)} hours of simulated time`);
    for (const name of this.missing()) lines.push(`Insufficient coverage: no seed produced any ${name}.`);
    lines.push(`${this.seeds} seeds, ${this.violations.length} violations`);
    return lines;
  }
}

export function describeViolation(violation: FoundViolation, planted: string | null): string {
  const plant = planted === null ? '' : ` --plant ${planted}`;
  return `seed ${violation.seed}: ${violation.invariant}: ${violation.message}\n  npm run simulate -- --seeds 1 --from ${violation.seed}${plant}`;
}
