import { memoryStorage } from '../storage/memory-storage.testkit';
import type { Head } from './head-codec';
import { headKey } from './object-names';
import { Timeline } from './timeline';

const headAt = (index: number): Head => ({ cluster: '', index, completeMs: 0, snapshot: '', recipients: [] });

test('a reader finds the head of a new leader that replaces the listed head before it is read', async () => {
  const storage = memoryStorage();
  const writer = new Timeline(storage, 'timeline', null);
  await writer.writeHead(1, headAt(10));
  async function* get(key: string): AsyncIterable<Uint8Array> {
    await writer.writeHead(2, headAt(20));
    await writer.delete(headKey(1));
    yield* storage.get(key);
  }
  expect(await new Timeline({ ...storage, get }, 'timeline', null).head()).toMatchObject({ head: { index: 20 }, faults: [] });
});
