import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { runRound } from './round';
import { DEFAULT_SETTINGS } from './settings';
import { WORKLOADS } from './workloads';

const SECONDS = 2;

function planted(name: string): string {
  return join(repositoryRoot, 'test', 'chaos', 'planted', `${name}.cjs`);
}

/**
 * Tests the recorder and checker end to end, using real replicas into which bugs were deliberately inserted. No other faults are injected.
 */
test('the checker detects faults planted in real replicas', async () => {
  const logLines: string[] = [];
  const result = await runRound({
    seed: 1,
    replicas: 3,
    settings: DEFAULT_SETTINGS,
    seconds: SECONDS,
    nemeses: [],
    workloads: WORKLOADS.filter(({ name }) => ['register', 'set', 'watch'].includes(name)),
    clientsEach: 2,
    thinkMs: 15,
    log: (text) => logLines.push(text),
    stopped: new AbortController().signal,
    preloadsOf: (id) => (id === 1 ? [planted('lose-writes'), planted('drop-watch-events')] : [planted('lose-writes')]),
  });
  rmSync(result.directory, { recursive: true, force: true });
  const rules = new Set(result.violations.map((violation) => violation.slice(0, violation.indexOf(':'))));
  expect([...rules]).toEqual(expect.arrayContaining(['exactly once', 'reads', 'total order', 'watches']));
  expect([...rules]).not.toContain('run aborted');
  expect(logLines.join()).toContain('a proxy between replicas');
}, 60_000);

test('a lock round detects a renewal that ignores a deleted lock node', async () => {
  const result = await runRound({
    seed: 1,
    replicas: 3,
    settings: DEFAULT_SETTINGS,
    // This is only an upper limit. The round ends at the first violation, usually after a few seconds.
    seconds: 120,
    nemeses: [],
    workloads: [],
    locks: true,
    clientsEach: 0,
    thinkMs: 0,
    log: () => undefined,
    stopped: new AbortController().signal,
    preloadsOf: () => [planted('renew-deleted-lock')],
  });
  rmSync(result.directory, { recursive: true, force: true });
  expect(result.violations).toContainEqual(expect.stringMatching(/^mutual exclusion: .* got HELD after/));
}, 240_000);
