import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Logger } from '../telemetry';
import { ScheduledBackupTimer } from './scheduled-backup-timer';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const log = jest.fn();
let directory: string;
let file: string;
let timer: ScheduledBackupTimer | null = null;

async function restart(maxAgeMs = DAY_MS, stepMs = 0): Promise<void> {
  await timer?.stop();
  jest.setSystemTime(Date.now() + stepMs);
  timer = await ScheduledBackupTimer.start(directory, maxAgeMs, { log } as unknown as Logger);
}

beforeEach(async () => {
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] });
  log.mockClear();
  directory = mkdtempSync(join(tmpdir(), 'grove-backup-timer-'));
  file = join(directory, 'scheduled-backup.json');
  await restart();
});

afterEach(async () => {
  await timer?.stop();
  timer = null;
  jest.useRealTimers();
  rmSync(directory, { recursive: true });
});

test('frequent restarts do not reset the wait for the first backup', async () => {
  for (let n = 0; n < 3; n++) {
    jest.advanceTimersByTime(1_000);
    await restart();
  }
  expect(timer?.age()).toEqual({ ageMs: 3_000, isRecorded: false, maxAgeMs: DAY_MS });
});

test.each([
  ['counts the downtime', DAY_MS, DAY_MS],
  ['ignores a clock that was set back', -DAY_MS, 0],
])('a restart keeps the record and %s', async (_description, stepMs, ageMs) => {
  jest.advanceTimersByTime(1_000);
  await timer?.record();
  await restart(DAY_MS, stepMs);
  expect(timer?.age()).toMatchObject({ ageMs, isRecorded: true });
});

test.each([400, -400])('a clock step of %d days in a running replica has no effect, even after a restart', async (days) => {
  const before = readFileSync(file, 'utf8');
  jest.setSystemTime(Date.now() + days * DAY_MS);
  jest.advanceTimersByTime(MINUTE_MS);
  while (readFileSync(file, 'utf8') === before) await new Promise(setImmediate);
  await restart();
  expect(timer?.age().ageMs).toBe(MINUTE_MS);
});

test.each(['running', 'stopped'])('correcting the clock of a %s replica removes false downtime, but no running time', async (state) => {
  jest.advanceTimersByTime(1_000);
  await restart(DAY_MS, 4 * DAY_MS);
  if (state === 'stopped') await restart(DAY_MS, -4 * DAY_MS);
  else jest.setSystemTime(Date.now() - 4 * DAY_MS);
  expect(timer?.age().ageMs).toBe(1_000);
  await restart(DAY_MS, -DAY_MS);
  expect(timer?.age().ageMs).toBe(1_000);
});

test('downtime counts if the clock was set back just before the shutdown', async () => {
  await timer?.record();
  jest.setSystemTime(Date.now() - 4 * DAY_MS);
  await restart(DAY_MS, DAY_MS);
  expect(timer?.age().ageMs).toBe(DAY_MS);
});

test('the time without a schedule does not count', async () => {
  await restart(0);
  expect(timer).toBeNull();
  jest.advanceTimersByTime(DAY_MS);
  await restart();
  expect(timer?.age().ageMs).toBe(0);
  expect(log).not.toHaveBeenCalled();
});

test.each(['', 'null', '{"ageMs":"1","savedMs":1,"isRecorded":true}'])('the corrupted file %j does not count as a backup', async (text) => {
  await restart(0);
  writeFileSync(file, text);
  await restart();
  expect(timer?.age()).toMatchObject({ ageMs: 0, isRecorded: false });
  expect(log).toHaveBeenCalledWith('warn', expect.stringContaining('ignoring'), expect.objectContaining({ file }));
});

test('a backup counts even if the timer cannot be saved', async () => {
  mkdirSync(`${file}.part`);
  await timer?.record();
  expect(timer?.age().isRecorded).toBe(true);
  expect(log).toHaveBeenCalledWith('warn', expect.stringContaining('failed to save'), expect.objectContaining({ file }));
});
