import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { RUN_SOURCES } from '../cluster/repository';
import { zooKeeperOf } from './ensemble';

const NAME = 'the two systems never both acknowledge a write, wherever either direction is interrupted, and a rerun finishes';
const PROGRAM = join(__dirname, 'interruptions-main.ts');

const found = zooKeeperOf('3.9');

if ('missing' in found) test.skip(`${NAME} (${found.missing})`, () => undefined);
else {
  test(
    NAME,
    () => {
      const output = execFileSync(process.execPath, [...RUN_SOURCES, PROGRAM, '--servers', '1'], { encoding: 'utf8' });
      expect(output).toMatch(/ seeds, 0 violations\n$/);
      for (const point of [
        'after --stop-command',
        'during finish',
        'during freeze',
        'after moving log',
        'during handOver',
        'after removing fence',
      ])
        expect(output).toContain(point);
    },
    3_600_000,
  );
}
