import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { ClientSink } from '../api';
import { TestCluster } from '../testing/test-cluster';

/** Enough streams that compiled code and other one-time allocations, which vary by about 500 KB between runs, do not affect the mean. */
const STREAMS = 40_000;
const HEAP_BYTES_MAX = 2_000;
const BUFFER_BYTES_MAX = 50;

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function live(): { readonly heap: number; readonly buffers: number } {
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return { heap: heapUsed, buffers: arrayBuffers };
}

const sink: ClientSink = { send: () => undefined, backlogBytes: () => 0, end: () => undefined };

test('an idle session stream allocates neither an output buffer nor a request queue', () => {
  const cluster = TestCluster.started(1);
  const { engine } = cluster.replica(1);
  const open = (count: number): unknown[] => Array.from({ length: count }, () => engine?.openStream(sink));
  const first = open(100);
  const before = live();
  const streams = open(STREAMS);
  const after = live();
  expect(first.length + streams.length).toBe(100 + STREAMS);
  expect((after.heap - before.heap) / STREAMS).toBeLessThan(HEAP_BYTES_MAX);
  expect((after.buffers - before.buffers) / STREAMS).toBeLessThan(BUFFER_BYTES_MAX);
});
