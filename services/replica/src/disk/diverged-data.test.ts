import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { markDiverged, setDivergedDataAside } from './diverged-data';

const STORES = ['log/000003.log', 'log/stretch-1/CURRENT', 'snapshots/000007.sst', 'journal', 'witness'];
let dataDir = '';

function write(name: string, text = name): void {
  mkdirSync(dirname(join(dataDir, name)), { recursive: true });
  writeFileSync(join(dataDir, name), text);
}

const read = (...names: string[]): string => readFileSync(join(dataDir, ...names), 'utf8');

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'grove-diverged-'));
  for (const name of [...STORES, 'history/base-1']) write(name);
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

test('P11: the start after a divergence copies the stores and moves the history aside, once', () => {
  expect(setDivergedDataAside(dataDir)).toBeNull();
  markDiverged(dataDir, 'outvoted');
  expect(setDivergedDataAside(dataDir)).toBe(join(dataDir, 'diverged-1'));
  expect(STORES.map((name) => read(name))).toEqual(STORES);
  expect(existsSync(join(dataDir, 'history'))).toBe(false);
  write('witness', 'overwritten in place');
  rmSync(join(dataDir, 'snapshots'), { recursive: true });
  for (const name of [...STORES, 'history/base-1']) expect(read('diverged-1', name)).toBe(name);
  expect(read('diverged-1', 'REASON')).toBe('outvoted\n');
  expect(setDivergedDataAside(dataDir)).toBeNull();
});

test('an interrupted copy starts again, and keeps the history that it has already moved', () => {
  markDiverged(dataDir, 'outvoted');
  rmSync(join(dataDir, 'history'), { recursive: true });
  write('diverged.partial/history/base-1', 'moved');
  write('diverged.partial/log/000003.log', 'torn');
  setDivergedDataAside(dataDir);
  expect([read('diverged-1/history/base-1'), read('diverged-1/log/000003.log')]).toEqual(['moved', 'log/000003.log']);
});

test('only the two newest copies are kept', () => {
  for (let n = 0; n < 4; n += 1) {
    markDiverged(dataDir, 'outvoted');
    setDivergedDataAside(dataDir);
  }
  expect(readdirSync(dataDir).filter((name) => name.startsWith('diverged'))).toEqual(['diverged-3', 'diverged-4']);
});
