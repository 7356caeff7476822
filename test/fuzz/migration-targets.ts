import { MigrationError } from '@grove/migration';
import { FILE_HEADER_BYTES, classify, intactRecords } from '@grove/migration/internal/files/log-file';
import { SnapshotParser } from '@grove/migration/internal/files/snapshot-file';
import { decodeTransaction } from '@grove/migration/internal/files/transaction';
import { Replay } from '@grove/migration/internal/state/replay';
import { SnapshotBuilder } from '@grove/migration/internal/state/snapshot-builder';
import { FakeLeader, type FakeTransaction } from '@grove/migration/testing/fake-leader';
import { FakeServer } from '@grove/migration/testing/fake-server';
import { randomRequest } from '@grove/migration/testing/random-requests';
import { encodeSnapshot } from '@grove/migration/testing/snapshot-writer';
import { SeededRandom } from '@grove/test-kit';
import { expectThat, type Target } from './target';

/** The parsers of ZooKeeper's files. */

const HISTORY_SEED = 7;

function history(): { readonly leader: FakeLeader; readonly transactions: readonly FakeTransaction[] } {
  const random = new SeededRandom(HISTORY_SEED);
  const leader = new FakeLeader();
  return { leader, transactions: Array.from({ length: 80 }, () => leader.propose(randomRequest(leader, random))) };
}

function logBytes(): Buffer {
  const server = new FakeServer('server');
  server.paddingBytes = 32;
  for (const transaction of history().transactions.slice(0, 10)) server.append(transaction);
  return server.files.get('log.1')?.subarray(FILE_HEADER_BYTES) ?? Buffer.alloc(0);
}

/** Returns null if the snapshot is incomplete. */
function parseSnapshot(bytes: Buffer, splitAt: number): SnapshotBuilder | null {
  const builder = new SnapshotBuilder();
  const parser = new SnapshotParser('snapshot', builder);
  parser.push(bytes.subarray(0, splitAt));
  parser.push(bytes.subarray(splitAt));
  return parser.end() === null ? builder : null;
}

function allowingRefusal(parse: () => void): void {
  try {
    parse();
  } catch (error) {
    if (!(error instanceof MigrationError)) throw error;
  }
}

/** A snapshot is either refused or yields the original tree. */
const snapshotTarget: Target = {
  name: 'migration-snapshot',
  inputs: 200,
  bases: () => [encodeSnapshot(history().leader)],
  open: (random) => {
    const original = parseSnapshot(encodeSnapshot(history().leader), 0)?.tree.znodes.digest;
    return {
      take: (input) =>
        allowingRefusal(() => {
          const builder = parseSnapshot(Buffer.from(input), random.below(input.length + 1));
          expectThat(builder === null || builder.tree.znodes.digest === original, 'a changed tree was accepted');
        }),
    };
  },
};

/** A log yields only records that are in the original, unless a mutation happens to preserve their Adler-32 checksum. */
const logTarget: Target = {
  name: 'migration-log',
  inputs: 200,
  bases: () => [logBytes()],
  open: () => {
    const zxids = new Set(history().transactions.map(({ zxid }) => zxid));
    return {
      take: (input) =>
        allowingRefusal(() => {
          const bytes = Buffer.from(input);
          const records = intactRecords('log', 'log', bytes, 0, 0);
          for (const { zxid } of records) expectThat(zxids.has(zxid), 'a changed record was accepted');
          const tail = bytes.subarray(records.at(-1)?.end ?? 0);
          expectThat((classify(tail).is === 'padding') === tail.every((byte) => byte === 0), 'data was taken for padding');
        }),
    };
  },
};

/** A transaction with a valid checksum is either refused, or can be applied and undone without a trace. */
const transactionTarget: Target = {
  name: 'migration-transaction',
  inputs: 500,
  bases: () => history().transactions.map(({ body }) => body),
  open: () => {
    const { leader } = history();
    const builder = parseSnapshot(encodeSnapshot(leader), 0);
    if (builder === null) throw new Error('the snapshot is incomplete');
    const replay = new Replay(builder.tree, leader.zxid, builder.horizon);
    replay.tree.trackChanges();
    return {
      take: (input) =>
        allowingRefusal(() => {
          const record = { file: 'log', offset: 0, end: input.length, zxid: leader.zxid + 1, stamp: 0, body: Buffer.from(input) };
          replay.apply(decodeTransaction(record, 'log'));
          replay.rollBackTo(leader.zxid);
          expectThat(replay.tree.takeChanges().length === 0, 'undoing a transaction left a change');
        }),
    };
  },
};

export const migrationTargets: readonly Target[] = [snapshotTarget, logTarget, transactionTarget];
