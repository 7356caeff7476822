import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LazyWorker, RequestTooLargeError } from './lazy-worker';

const directory = mkdtempSync(join(tmpdir(), 'grove-asked-thread-'));
afterAll(() => rmSync(directory, { recursive: true }));

test("only the request that exhausts the worker's memory fails, with the reason", async () => {
  const file = join(directory, 'hoards.js');
  writeFileSync(
    file,
    `const { parentPort } = require('node:worker_threads');
     parentPort.on('message', ({ id, action, bytes }) => {
       for (const all = []; action === 'everything'; ) all.push(new Array(10_000).fill(id));
       parentPort.postMessage({ id, answer: action + bytes[0] });
     });`,
  );
  const lost: string[] = [];
  const options = { file, idleTimeoutMs: 60_000, heapMegabytesMax: 16, lost: (reason: string) => lost.push(reason) };
  const thread = new LazyWorker<{ action: string }, { id: number; answer: string }>(options);
  const questions = ['one', 'everything', 'two', 'everything', 'three'];
  const results = await Promise.allSettled(questions.map((action, index) => thread.request({ action }, 'bytes', Uint8Array.of(index))));
  thread.close();
  const seen = results.map((each) => (each.status === 'fulfilled' ? each.value.answer : each.reason instanceof RequestTooLargeError));
  expect(seen).toEqual(['one0', true, 'two2', true, 'three4']);
  expect(lost).toEqual([expect.stringContaining('memory'), expect.stringContaining('memory')]);
});

function workerThat(name: string, source: string, idleTimeoutMs = 60_000): LazyWorker<object, { id: number; threadId: number }> {
  const file = join(directory, `${name}.js`);
  if (source !== '') writeFileSync(file, `const { parentPort, threadId } = require('node:worker_threads');\n${source}`);
  return new LazyWorker({ file, idleTimeoutMs, heapMegabytesMax: 16 });
}

test.each([
  ['is missing', '', 'Cannot find module'],
  ['throws', "throw new Error('no protocol files')", 'no protocol files'],
  ['throws on a request', "parentPort.on('message', () => { throw new Error('broken') })", 'broken'],
  ['exits on a request', "parentPort.on('message', () => process.exit(3))", 'exited with code 3'],
])('a request fails if the script %s, and the next request starts a new worker', async (name, source, reason) => {
  const thread = workerThat(name, source);
  await expect(thread.request({}, 'bytes', Uint8Array.of())).rejects.toMatchObject({ message: expect.stringContaining(reason) as string });
  workerThat(name, "parentPort.on('message', ({ id }) => parentPort.postMessage({ id }));");
  expect(await thread.request({}, 'bytes', Uint8Array.of())).toEqual({ id: 2 });
  thread.close();
});

test('an idle worker stops, and the next request starts a new one', async () => {
  const thread = workerThat('idle', "parentPort.on('message', ({ id }) => parentPort.postMessage({ id, threadId }));", 0);
  const first = await thread.request({}, 'bytes', Uint8Array.of());
  // The idle timer was set earlier than this timer, so it fires first.
  await new Promise((resolve) => setTimeout(resolve, 2));
  const second = await thread.request({}, 'bytes', Uint8Array.of());
  thread.close();
  expect(second.threadId).not.toBe(first.threadId);
});
