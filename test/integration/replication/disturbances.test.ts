import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { readRows, type Row } from '../../bench/report';
import { namespacesMissing } from '../../bench/targets/namespaces';
import { buildShim } from '../../cluster/power-loss';
import { repositoryRoot, RUN_SOURCES } from '../../cluster/repository';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';

const BENCH = join(repositoryRoot, 'test', 'bench', 'main.ts');
const RUN_MS = 240_000;

const jars = fetchedZooKeeper();
const missing = 'missing' in jars ? jars.missing : (namespacesMissing() ?? (buildShim() === null ? 'needs a C compiler' : null));

/** Runs the short form of the benchmark's suite: one round on Grove, with one Curator holder and one native holder per replica. */
(missing === null ? describe : describe.skip)(`applications that hold a leadership${missing === null ? '' : ` (${missing})`}`, () => {
  let rows: Row[] = [];

  beforeAll(async () => {
    const directory = mkdtempSync(join(tmpdir(), 'grove-disturbances-'));
    const json = join(directory, 'rows.json');
    try {
      const args = [...RUN_SOURCES, BENCH, '--suite', 'disturbances', '--quick', '--targets', 'grove', '--json', json];
      await promisify(execFile)(process.execPath, args, { timeout: RUN_MS });
      rows = readRows(json);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }, RUN_MS + 30_000);

  function observed(fault: string): Record<string, Record<string, number | undefined>> {
    const countsOf = (target: string): Record<string, number | undefined> => {
      const count = (metric: string): number | undefined =>
        rows.find((row) => row.workload === fault && row.target === target && row.metric === metric)?.max;
      return { lostLeaderships: count('lost leaderships'), disconnects: count('disconnects'), failedWrites: count('failed writes') };
    };
    return { curator: countsOf('grove-zookeeper'), native: countsOf('grove') };
  }

  const UNDISTURBED = { lostLeaderships: 0, disconnects: 0, failedWrites: 0 };

  test.each([
    "a follower's disk stalls for 1.75 s",
    "the leader's disk stalls for 1.75 s",
    "a follower's links are down for 2 s",
    'the whole network is down for 2 s',
    'the leader is paused for 2 s',
  ])('are undisturbed if %s', (fault) => {
    expect(observed(fault)).toEqual({ curator: UNDISTURBED, native: UNDISTURBED });
  });

  // The Curator holder of the killed replica always loses its connection, so a count of one leaves none for the other holders.
  test('are undisturbed if the leader is killed, except for the Curator holder that is connected to it', () => {
    expect(observed('the leader is killed')).toEqual({
      curator: { lostLeaderships: 1, disconnects: 1, failedWrites: 0 },
      native: UNDISTURBED,
    });
  });
});
