import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLogger } from './logger';

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

describe('logger', () => {
  test('writes one JSON object per line with level, time, message and fields, and filters by level', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'grove-log-'));
    const file = join(directory, 'log');
    const fd = openSync(file, 'w');
    const logger = createLogger('info', { replica: 2 }, fd);
    logger.log('debug', 'unseen');
    logger.log('info', 'leads', { term: 4 });
    logger.failure('disk failed', new Error('EIO'), { step: 'sync' });
    logger.flush();
    await until(() => readFileSync(file, 'utf8').split('\n').length > 2);
    const lines = readFileSync(file, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    closeSync(fd);
    rmSync(directory, { recursive: true });
    expect(lines).toHaveLength(2);
    // The first line may still be in flight when the second is flushed, so their order is not guaranteed.
    const [info, error] = ['info', 'error'].map((level) => lines.find((line) => line['level'] === level));
    expect(info).toMatchObject({ level: 'info', replica: 2, term: 4, message: 'leads' });
    expect(Date.parse(String(info?.['time']))).not.toBeNaN();
    expect(error).toMatchObject({ level: 'error', message: 'disk failed', step: 'sync', error: { message: 'EIO' } });
  });
});

test('flush returns if the destination rejects every write, as a closed terminal does', () => {
  const logger = createLogger('info', {}, openSync(__filename, 'r'));
  logger.log('info', 'in progress');
  logger.log('info', 'buffered');
  expect(() => logger.flush()).not.toThrow();
});
