import { setImmediate } from 'node:timers/promises';
import { memoryStorage } from '../storage/memory-storage.testkit';
import { Shipper } from './shipper';
import type { ShippingSource } from './shipping-source';

const INTERVAL_MS = 2_000;
const WRITES_PER_INTERVAL = 38;
const CLUSTER_ID = '00000000-0000-0000-0000-000000000000';

test('20 minutes at 19 writes per second leave two log objects, and write two heads a minute after the first ten', async () => {
  let nowMs = 0;
  let index = 1;
  const objects = new Map<string, Uint8Array>();
  const storage = memoryStorage(objects);
  const put = jest.spyOn(storage, 'put');
  const ids = { clusterId: CLUSTER_ID, lineageId: '', leaderTerm: 1, term: 1, sequenceFloor: 0, purgeWaitsFor: 0 };
  const header = { cluster: '', clusterUuid: CLUSTER_ID, clusterId: '', earlierClusterIds: [], members: [], digest: '', featureLevel: 5 };
  const source: ShippingSource = {
    status: () => Promise.resolve({ ...ids, appliedIndex: index, lastTimeMs: nowMs, clusterTimeMs: nowMs }),
    catchUp: () => Promise.resolve(true),
    confirmStored: () => Promise.resolve(),
    readLog: () =>
      Promise.resolve({ type: 'blocks', blocks: [new Uint8Array(200 * WRITES_PER_INTERVAL)], end: { index, chain: 0 }, timeMs: nowMs }),
    openSnapshot: () =>
      Promise.resolve({
        position: { index, chain: 0 },
        chunks: 0,
        header: { ...header, zxid: index, timeMs: nowMs, znodes: 0, sessions: 0 },
      }),
    readChunk: () => Promise.resolve(new Uint8Array(0)),
    closeSnapshot: () => Promise.resolve(),
  };
  const failures: unknown[] = [];
  const events = { onComplete: () => undefined, onFailure: (error: unknown) => failures.push(error), log: () => undefined };
  const deps = {
    source,
    events,
    retentionMs: 7 * 86_400_000,
    recipients: [],
    version: '',
    nowMs: () => nowMs,
    pause: () => Promise.resolve(),
  };
  const shipper = new Shipper(storage, null, deps);
  const logs = (): string[] => [...objects.keys()].filter((key) => key.includes('/logs/'));
  await shipper.ship();
  while (objects.size === 0) await setImmediate();
  while (nowMs < 1_200_000) {
    nowMs += INTERVAL_MS;
    index += WRITES_PER_INTERVAL;
    await shipper.ship();
    // Let a merge finish, as it does within an interval.
    if (nowMs % 600_000 === 0) while (logs().length > nowMs / 600_000) await setImmediate();
  }
  expect(failures).toEqual([]);
  expect(logs()).toHaveLength(2);
  expect(put.mock.calls.filter(([key]) => key.includes('/heads/')).length).toBeLessThanOrEqual(50);
});
