import { TestClient } from '@grove/engine/testing/test-client';
import { decodeUtf8, ErrorCode, type Operation } from '@grove/wire';
import type { ChangeBatch, ChangeSource } from '../history-source';
import type { RecordedCluster } from './recorded-cluster.testkit';

export interface ReadChange {
  readonly zxid: number;
  readonly path: string;
  readonly batch: ChangeBatch;
  readonly index: number;
}

/** Returns the changes of one range; by default, of the newest. */
export async function changesOf(source: ChangeSource, range = source.ranges.at(-1)): Promise<ReadChange[]> {
  if (range === undefined) throw new Error('no history is retained');
  const changes: ReadChange[] = [];
  for await (const batch of source.batches(range.first.zxid, range.last.zxid, 'oldestFirst')) {
    for (let index = 0; index < batch.count; index += 1) {
      const zxid = batch.zxids[index] ?? 0;
      const path = decodeUtf8(batch.paths.subarray(batch.pathEnds[index - 1] ?? 0, batch.pathEnds[index])) ?? '';
      if (zxid > range.first.zxid) changes.push({ zxid, path, batch, index });
    }
  }
  return changes;
}

export async function pathsOf(source: ChangeSource, range = source.ranges.at(-1)): Promise<string[]> {
  return (await changesOf(source, range)).map(({ path }) => path);
}

export function numbered(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, n) => `${prefix}${n}`);
}

/** Opens a session. A write fails the test unless it succeeds, and returns its zxid. */
export function writer(
  { cluster }: RecordedCluster,
  replica = cluster.leader?.id ?? 1,
): { client: TestClient; write(operation: Operation): number } {
  const client = new TestClient(cluster).opened(replica, 40_000);
  return {
    client,
    write: (operation) => {
      const { code, message, zxid } = client.do(operation);
      if (code !== ErrorCode.OK) throw new Error(`the write failed with code ${code}: ${message}`);
      return zxid;
    },
  };
}

/** Creates each znode in its own block, and returns the last zxid. */
export function createAll(recorded: RecordedCluster, paths: readonly string[], dataBytes = 0): number {
  const session = writer(recorded);
  const data = new Uint8Array(dataBytes);
  return paths.reduce((_, path) => session.write({ type: 'create', path, data, kind: 'persistent', sequential: false }), 0);
}
