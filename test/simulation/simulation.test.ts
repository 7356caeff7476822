import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { runSeeds, seedRange } from './runner';
import { describeViolation, Summary } from './summary';

/**
 * Number of seeds that CI runs. The range is fixed, so that a commit does not fail for a known, rare violation.
 * Use `npm run simulate` to run more seeds. Seeds run as compiled code in separate processes, which is several times faster
 * than running them in Jest's sandbox.
 */
const SEEDS = 60;
const from = 1;
const built = join(__dirname, '..', 'dist', 'simulation');

/** Seeds that have found a fault. */
const regressions: [string, number][] = [
  ['P13 serves no read after a lost connection until it has applied what it missed', 55_001_365],
  ['P13 replaces a leader whose slow disk is needed for a quorum because it cannot reach a follower', 57_000_110],
  ['P13 leaves an isolated leader in time although it freezes just before it would send its clients away', 17_914],
  ['P13 leaves a follower with a hung disk in time although it then freezes', 2_272],
  ['P13 skips a frozen leader after leaving a follower that was cut off from it', 27_266],
  ['corrects a stale address that blocks a move', 4_300_106],
  ['corrects a stale address that blocks a swap', 4_300_977],
  ['expires a session whose replica is unreachable at a stale address', 76],
  ['P11 stops a diverged replica although the only other intact replica sends an unconfirmed snapshot', 308],
  ['P11 sends nothing on a stream that has ended because the state diverged', 7_001_219],
  ['P11 keeps a diverged copy and its own copy from outvoting their source', 9_000_689],
  ['P10 commits writes within the bound although the appends of the leader are held', 9_201_038],
  ['P11 breaks a tie although the diverged replica cannot read its snapshot', 9_100_249],
  ['P11 does not let copies of one wrong snapshot outvote a removed, correct replica', 9_100_214],
  ['P11 does not count the digest of a replica that has since exited as diverged', 9_101_584],
  ['P11 notices a corrupted request ID that is evicted before it is verified', 9_340_769],
  ['P5 keeps an unreadable snapshot that a corrupted state cannot replace', 9_340_823],
  ['purges again after rebuilding from a snapshot that predates a completed purge', 9_410_883],
  ['P11 does not let copies of one wrong snapshot outvote a demoted, correct replica', 9_700_278],
  ['P7 restores an exists watch later than the reconnect, after its znode was created and deleted', 9_700_083],
  ['installs a snapshot that arrives while a hung disk delays the chunk of an older one', 9_802_434],
  ['ends repeated stalls together with their fault period', 9_362_210],
  ['ignores a clock correction that a corrupted leader logs below feature level 4', 9_320_608],
  ['does not count the clock correction of an earlier leader twice', 10_000_613],
  ['P11 does not replay corrupted data as the previous data of an event', 10_000_576],
  ['P11 notices the wrong reference count that a corrupted ACL ID leaves after its znode is deleted', 33_000_095],
  ['does not corrupt the tree of an ended process a second time', 56_300_945],
  ['P7 P11 rebuilds a replica whose history lacks a change although its digest matches again', 31_001_028],
  ['P11 keeps no wrong history if a snapshot replaces a disputed state', 62_000_114],
  ['P13 leaves a partitioned leader that answers a ping late and then freezes', 67_003_902],
  ['P13 replaces a leader if one follower gets no heartbeats and the other cannot forward writes', 67_006_663],
];

beforeAll(() => {
  if (!existsSync(join(built, 'worker.js')))
    throw new Error('the simulation is not built: run `node .config/scripts/setup.mjs`, or `npm test`, which does');
});

describe('fixed seeds', () => {
  let all: Summary;

  // All seeds share two workers, because a new worker needs longer to compile the simulator than to run a seed.
  beforeAll(async () => {
    const seeds = [...seedRange(from, SEEDS), ...regressions.map(([, seed]) => seed)];
    all = await runSeeds('cluster', seeds, { jobs: 2 });
  }, 600_000);

  it(`runs ${SEEDS} seeds starting at ${from} with no violations and full coverage`, () => {
    const summary = new Summary('cluster');
    for (const outcome of all.outcomes) if (outcome.seed < from + SEEDS) summary.add(outcome);
    expect(summary.violations.map((violation) => describeViolation(violation, 'cluster', null))).toEqual([]);
    expect(summary.missing()).toEqual([]);
    expect(summary.seeds).toBe(SEEDS);
  });

  it.each(regressions)('%s', (_, seed) => {
    expect(all.outcomes.find((outcome) => outcome.seed === seed)?.violations).toEqual([]);
  });
});

describe('overlapping impairments', () => {
  it.each([
    ['P13 serves no stale read while only old appends arrive', 236],
    ['P13 serves no stale read at a partitioned leader that keeps pausing', 948],
    ['P13 skips a second replica that has paused since it last responded', 156],
    ['P13 replaces a leader with slow links that keeps pausing', 5_943],
    ['P14 replaces a leader that gets acknowledgements but no heartbeat replies', 32_000_168],
    ['P13 keeps no client waiting at a replica that sends events between two pauses', 2_701],
    ['P13 keeps no client waiting at a replica that sends a burst of events between two pauses', 41_000_423],
    ['P13 moves no client if all links are slow, and a small write is applied late because of a large one', 36_000_256],
    ['P13 replaces a leader in time if 1 MB of forwarded writes waits on its slow link', 40_001_011],
    ['P13 moves no client of a former leader during an election after all links were slow', 67_005_176],
  ])('%s', async (_, seed) => {
    expect((await runSeeds('timeliness', [seed])).violations).toEqual([]);
  });

  // The second replica responds to the client's search, and then pauses during the attach.
  it('P13 serves a client in time if two of five replicas keep pausing', async () => {
    expect((await runSeeds('timeliness', [67_010_198])).violations).toEqual([]);
  });
});

describe('the simulation', () => {
  it('produces an identical trace for the same seed', async () => {
    const trace = (): Promise<{ stdout: string }> =>
      promisify(execFile)(process.execPath, [join(built, 'main.js'), '--trace', '--from', '7'], { maxBuffer: 1 << 28 });
    const [first, second] = await Promise.all([trace(), trace()]);
    expect(first.stdout.length).toBeGreaterThan(100_000);
    expect(second.stdout).toBe(first.stdout);
  });

  it.each([
    ['--seeds many', '--seeds must be an integer'],
    ['--scenario locks', '--scenario must be one of cluster, '],
    ['--scenario hold --plant vote-forgotten', '--plant must be one of validity-exceeded'],
  ])('rejects %s with exit code 2', (args, message) => {
    const { status, stderr } = spawnSync(process.execPath, [join(built, 'main.js'), ...args.split(' ')], { encoding: 'utf8' });
    expect(status).toBe(2);
    expect(stderr).toContain(message);
  });
});
