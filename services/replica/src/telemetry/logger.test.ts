import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLogger } from './logger';

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

describe('logger', () => {
  test('writes one JSON object per line with level, time, message and fields, and filters by level', () => {
    const directory = mkdtempSync(join(tmpdir(), 'grove-log-'));
    const file = join(directory, 'log');
    const fd = openSync(file, 'w');
    const logger = createLogger('info', { replica: 2 }, fd);
    logger.log('debug', 'unseen');
    logger.log('info', 'leads', { term: 4 });
    logger.failure('disk failed', new Error('EIO'), { step: 'sync' });
    logger.output.flush();
    const lines = readFileSync(file, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    closeSync(fd);
    rmSync(directory, { recursive: true });
    expect(lines).toHaveLength(2);
    const [info, error] = lines;
    expect(info).toMatchObject({ level: 'info', replica: 2, term: 4, message: 'leads' });
    expect(Date.parse(String(info?.['time']))).not.toBeNaN();
    expect(error).toMatchObject({ level: 'error', message: 'disk failed', step: 'sync', error: { message: 'EIO' } });
  });
});

test('flush returns if the destination rejects every write, as a closed terminal does', () => {
  const logger = createLogger('info', {}, openSync(__filename, 'r'));
  logger.log('info', 'in progress');
  logger.log('info', 'buffered');
  expect(() => logger.output.flush()).not.toThrow();
});

test('a stalled reader delays neither drain nor flush for long, and later receives whole lines and the number of dropped lines', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'grove-log-'));
  execFileSync('mkfifo', [join(directory, 'log')]);
  const open = (mode: number): number => openSync(join(directory, 'log'), mode | constants.O_NONBLOCK);
  const [readEnd, writeEnd] = [open(constants.O_RDONLY), open(constants.O_WRONLY)];
  rmSync(directory, { recursive: true });
  const logger = createLogger('info', {}, writeEnd);
  const total = 10_000;
  for (let n = 0; n < total; n++) logger.log('info', 'x'.repeat(1_000), { n });
  expect(await logger.output.drain()).toBe(false);
  logger.output.flush();

  let text = '';
  const reader = new Socket({ fd: readEnd, writable: false }).on('data', (chunk: Buffer) => (text += chunk.toString()));
  await until(() => text.endsWith('in time"}\n'));
  expect(await logger.output.drain()).toBe(true);
  reader.destroy();
  closeSync(writeEnd);
  const lines = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as { readonly n?: number; readonly lines?: number });
  expect(text.length).toBeLessThan(4.1 * 1024 * 1024);
  expect(lines.pop()?.lines).toBe(total - lines.length);
  expect(lines.map(({ n }) => n)).toEqual([...lines.keys()]);
});
