import { createRequire } from 'node:module';
import { BackupReader } from '@grove/backup/continuous';
import type * as ObjectNames from '@grove/backup/continuous/format/object-names';
import { TermShipper } from '@grove/backup/internal/continuous/shipping/term-shipper';
import type { beginRecoveredCluster } from '@grove/engine';
import { LogClock } from '@grove/engine/internal/log/log-clock';
import { LocalPurge } from '@grove/engine/internal/maintenance/local-purge';
import { LogReplay } from '@grove/engine/internal/log/log-replay';
import { SnapshotSchedule } from '@grove/engine/internal/snapshots/snapshot-schedule';
import { Tree } from '@grove/tree';
import type { Context } from '@grove/engine/internal/context';
import { WALL_START_MS } from '../environment/simulated-replica';
import type { BackupInvariant } from './backup-checks';

export interface BackupFault {
  readonly violates: BackupInvariant;
  /** A seed that finds the fault. If a change to the runs moves it, the search continues from there. */
  readonly seed: number;
  /** Changes the product, and returns a function that undoes the change. */
  plant(): () => void;
}

/** Returns a module's exports, through which other modules call its functions. */
const exportsOf = (name: string): object => createRequire(__filename)(name) as object;

/** Replaces a method, a getter or an exported function. */
function replace(target: object, name: string, make: (original: never) => (...args: never[]) => unknown): () => void {
  const before = Object.getOwnPropertyDescriptor(target, name);
  if (before === undefined) throw new Error(`cannot plant a fault in ${name}, because it does not exist`);
  const replacement = make(before.value as never);
  Object.defineProperty(target, name, 'value' in before ? { value: replacement } : { get: replacement });
  return () => Object.defineProperty(target, name, before);
}

export const BACKUP_FAULTS: Readonly<Record<string, BackupFault>> = {
  'empty-parent-not-skipped': {
    violates: 'name',
    seed: 2,
    plant: () => replace(exportsOf('@grove/tree/internal/state/sequence-floor'), 'nextSequence', () => (creations: number) => creations),
  },
  'recoveries-skip-alike': {
    violates: 'name',
    seed: 1,
    plant: () =>
      replace(
        Tree.prototype,
        'beginNewCluster',
        (begin: Tree['beginNewCluster']) =>
          function (this: Tree, zxid: number, clusterId: string) {
            begin.call(this, zxid, clusterId, 1_000_000);
          },
      ),
  },
  'known-counters-ignored': {
    violates: 'name',
    seed: 4,
    plant: () => replace(BackupReader.prototype, 'otherStates', () => () => Promise.resolve([])),
  },
  'recoveries-start-alike': {
    violates: 'token',
    seed: 1,
    plant: () =>
      replace(
        exportsOf('@grove/engine'),
        'beginRecoveredCluster',
        (begin: typeof beginRecoveredCluster): typeof begin =>
          (options, ports, { tree, lineage, term }, done) =>
            begin(options, { ...ports, clock: { ...ports.clock, wallMs: () => WALL_START_MS } }, { tree, lineage, term }, done),
      ),
  },
  'later-block-replayed': {
    violates: 'answer',
    seed: 6,
    plant: () => replace(LogReplay.prototype, 'isAfterLimit', () => () => false),
  },
  'abandoned-time-claimed': {
    violates: 'answer',
    seed: 10,
    plant: () =>
      replace(
        exportsOf('@grove/backup/continuous/format/object-names'),
        'snapshotObject',
        (name: typeof ObjectNames.snapshotObject): typeof name =>
          (fields, isEncrypted) =>
            name(fields.loggedIndex === 0 ? { ...fields, timeMs: WALL_START_MS } : fields, isEncrypted),
      ),
  },
  'own-clock-in-head': {
    violates: 'answer',
    seed: 15,
    plant: () =>
      replace(
        LogClock.prototype,
        'clusterTimeMs',
        () =>
          function (this: { readonly context: Context; errorMs(): number }) {
            return this.context.clock.wallMs() + this.errorMs();
          },
      ),
  },
  'quiet-backup-never-expires': {
    violates: 'expiry',
    seed: 1,
    plant: () =>
      replace(
        TermShipper.prototype,
        'isSnapshotDue',
        (isDue: (appliedIndex: number, timeMs: number) => boolean) =>
          function (
            this: { readonly run: { readonly snapshot: ObjectNames.SnapshotObject | null } | null },
            appliedIndex: number,
            timeMs: number,
          ) {
            return this.run?.snapshot?.index !== appliedIndex && isDue.call(this, appliedIndex, timeMs);
          },
      ),
  },
  'purge-keeps-log': {
    violates: 'purge',
    seed: 3,
    plant: () => replace(SnapshotSchedule.prototype, 'compactTo', () => (_index: number, done: () => void) => done()),
  },
  'purge-ignores-backup': {
    violates: 'gap',
    seed: 52,
    plant: () => replace(LocalPurge.prototype, 'awaitedIndex', () => () => 0),
  },
  'merged-object-missed': {
    violates: 'verification',
    seed: 73,
    plant: () => replace(exportsOf('@grove/backup/internal/continuous/format/log-path'), 'covers', () => () => false),
  },
};
