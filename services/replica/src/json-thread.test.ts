import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { JsonThread, type Converted } from './json-thread';

const directory = mkdtempSync(join(tmpdir(), 'grove-json-thread-'));
afterAll(() => rmSync(directory, { recursive: true }));

describe('JSON conversion queue', () => {
  let thread: JsonThread;

  beforeEach(() => {
    const file = join(directory, 'echo.js');
    writeFileSync(
      file,
      "const { parentPort } = require('node:worker_threads');\nparentPort.on('message', ({ id, bytes }) => parentPort.postMessage({ id, bytes, problem: '' }));",
    );
    thread = new JsonThread({ file });
  });
  afterEach(() => thread.close());

  test('responses have priority over requests', async () => {
    const order: string[] = [];
    const convert = async (task: 'request' | 'response', count: number): Promise<void> => {
      const all = Array.from({ length: count }, () => thread.convert(task, '', Buffer.of(1), () => true).then(() => order.push(task)));
      await Promise.all(all);
    };
    await Promise.all([convert('request', 1_000), convert('response', 10)]);
    expect(order).toHaveLength(1_010);
    // Response conversions have priority, so they wait only for the conversions that were already in flight, not for the queued requests.
    expect(order.lastIndexOf('response')).toBeLessThan(200);
  });

  test('conversions for ended calls are skipped', async () => {
    let isNeeded = true;
    const all: Promise<Converted>[] = [];
    for (let i = 0; i < 200; i += 1) all.push(thread.convert('request', '', Buffer.of(1), () => isNeeded));
    isNeeded = false;
    const converted = (await Promise.all(all)).filter((each) => 'bytes' in each);
    expect(converted.length).toBeGreaterThan(0);
    expect(converted.length).toBeLessThan(100);
    expect(thread.isFull).toBe(false);
  });
});
