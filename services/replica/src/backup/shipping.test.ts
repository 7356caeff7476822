import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import {
  BackupReader,
  Shipper,
  messageOf,
  readState,
  verifyTimeline,
  type Catalog,
  type Moment,
  type PastState,
} from '@grove/backup/continuous';
import { DirectoryStorage } from '@grove/backup/internal/continuous/storage/directory-storage';
import type { ObjectBody } from '@grove/backup/internal/continuous/storage/object-storage';
import { defaultEngineOptions, type EngineOptions } from '@grove/engine';
import { ROOT, awaitSuccess, requestChange } from '@grove/engine/testing/member-commands';
import { TestClient, create } from '@grove/engine/testing/test-client';
import { TestCluster, type TestReplica } from '@grove/engine/testing/test-cluster';
import { FeedSource } from './feed-source';

const DAY = 86_400_000;
const quiet = { onProgress: (): void => undefined };

jest.setTimeout(60_000);

let root: string;
beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'grove-shipping-'))));
afterEach(() => rmSync(root, { recursive: true, force: true }));

class FullStorage extends DirectoryStorage {
  isFull = false;

  override put(key: string, body: ObjectBody): Promise<void> {
    return this.isFull ? Promise.reject(new Error('no space left')) : super.put(key, body);
  }
}

/** A simulated cluster with a real shipper on each replica. */
class BackedUpCluster {
  readonly cluster: TestCluster;
  readonly storage = new FullStorage(root);
  readonly failures: string[] = [];
  readonly messages: string[] = [];
  private readonly shippers = new Map<number, Shipper>();
  private completions = 0;
  private written = 0;

  constructor(
    overrides: Partial<EngineOptions> = {},
    private readonly retentionMs = DAY,
  ) {
    this.cluster = TestCluster.started(3, overrides);
    this.cluster.clock.run(1_000);
  }

  get leader(): TestReplica {
    this.cluster.clock.until(() => this.cluster.leader?.engine?.isReady === true);
    return this.cluster.replica(this.cluster.leader?.id ?? 0);
  }

  /** Creates znodes in one batch, and returns their paths and zxids. */
  write(count = 5): { readonly path: string; readonly zxid: number }[] {
    const client = new TestClient(this.cluster).open(this.leader.id, 40_000);
    const paths = Array.from({ length: count }, () => `/n${(this.written += 1)}`);
    const ids = paths.map((path) => client.add(create(path, path)));
    client.flush();
    return ids.map((id, n) => ({ path: paths[n] ?? '', zxid: client.responseTo(id).zxid }));
  }

  /** Runs one interval of a replica's shipper. */
  async ship(replica = this.leader): Promise<void> {
    const run = { isDone: false };
    void this.shipperOf(replica)
      .ship()
      .finally(() => (run.isDone = true));
    while (!run.isDone) {
      this.cluster.clock.run(1);
      await pause(1);
    }
  }

  /** Ships until the backup is complete. The first round may only report what the storage already has. */
  async backUp(): Promise<void> {
    await this.ship();
    for (const before = this.completions; this.completions === before;) await this.ship();
  }

  async backUpWithSnapshot(): Promise<void> {
    const snapshots = (): number => this.messages.filter((message) => message.startsWith('stored a snapshot')).length;
    for (const before = snapshots(); snapshots() === before;) await this.ship();
    await this.backUp();
  }

  private shipperOf(replica: TestReplica): Shipper {
    const shipper =
      this.shippers.get(replica.id) ??
      new Shipper(this.storage, null, {
        source: new FeedSource(
          () => replica.engine?.backupFeed,
          (ms, work) =>
            new Promise((resolve) => {
              this.cluster.clock.after(ms, () => resolve(null));
              work(resolve);
            }),
        ),
        retentionMs: this.retentionMs,
        recipients: [],
        version: 'test',
        pause: (ms) => new Promise((resolve) => this.cluster.clock.after(ms, resolve)),
        nowMs: () => this.cluster.clock.nowMs,
        events: {
          onComplete: () => (this.completions += 1),
          onFailure: (error) => this.failures.push(messageOf(error)),
          log: (_level, message) => this.messages.push(message),
        },
      });
    this.shippers.set(replica.id, shipper);
    return shipper;
  }
}

async function catalog(): Promise<Catalog> {
  const reader = await BackupReader.open({
    location: { type: 'directory', path: root },
    s3: { endpoint: null, region: '' },
    identityFiles: [],
  });
  return reader.onlyCatalog();
}

async function stateAt(at?: number | Moment): Promise<PastState> {
  return readState(await catalog(), typeof at === 'number' ? { type: 'zxid', zxid: at } : (at ?? { type: 'latest' }), quiet);
}

function filesIn(kind: string): string[] {
  const directory = join(root, readdirSync(root)[0] ?? '', kind);
  return readdirSync(directory).map((name) => join(directory, name));
}

async function expectLatestState({ leader }: BackedUpCluster): Promise<void> {
  const { digest, digestZxid } = leader.engine?.status() ?? {};
  expect((await stateAt()).header).toMatchObject({ digest, zxid: digestZxid });
}

test('every zxid is recoverable, also within a block, and so is every time', async () => {
  const setup = new BackedUpCluster();
  await setup.backUp();
  const first = setup.write();
  const firstMs = setup.leader.engine?.backupFeed.status()?.lastTimeMs ?? 0;
  setup.cluster.clock.run(1_000);
  const writes = [...first, ...setup.write()];
  setup.cluster.clock.run(1_000);
  await setup.backUp();
  await expectLatestState(setup);
  for (const { zxid } of writes) {
    const { tree } = await stateAt(zxid);
    expect(writes.filter(({ path }) => tree.lookup(path) !== null)).toEqual(writes.filter((write) => write.zxid <= zxid));
  }
  expect((await stateAt({ type: 'time', timeMs: firstMs + 500 })).header.zxid).toBe(first.at(-1)?.zxid);
  // No write happened at this time, but the head shows that none is missing.
  expect((await stateAt({ type: 'time', timeMs: firstMs + 1_900 })).header.zxid).toBe(writes.at(-1)?.zxid);
  await expect(stateAt({ type: 'time', timeMs: firstMs + DAY })).rejects.toThrow('the backup ends before that moment');
  await expect(stateAt(1_000_000)).rejects.toThrow(`pass --at ${String(writes.at(-1)?.zxid)}`);
  await expect(stateAt({ type: 'time', timeMs: firstMs - DAY })).rejects.toThrow('does not reach back that far');
  await expect(stateAt(0)).rejects.toThrow('The earliest recoverable moment is zxid');
  expect(setup.failures).toEqual([]);
});

test('a deposed leader stores only committed writes, and does not move the end of the backup back', async () => {
  const setup = new BackedUpCluster();
  const { cluster, leader: deposed } = setup;
  await setup.backUp();
  setup.write();
  const stranded = new TestClient(cluster).open(deposed.id, 40_000);
  for (const { id } of cluster.replicas) if (id !== deposed.id) cluster.partition(deposed.id, id);
  stranded.add(create('/uncommitted'));
  stranded.flush();
  cluster.clock.run(5_000);
  setup.write();
  await setup.backUp();
  await setup.ship(deposed);
  await expectLatestState(setup);
  expect((await stateAt()).tree.lookup('/uncommitted')).toBeNull();
  expect(await verifyTimeline(await catalog(), quiet)).toMatchObject({ faults: [], periods: [expect.anything()] });
  expect(filesIn('full')).toHaveLength(1);
});

test.each([
  ['resumes from the log if the replica has retained it', 0, 1],
  ['leaves an explicit gap if the log was compacted', Infinity, 2],
])('after an outage, shipping %s', async (_, retainedAfter, periods) => {
  const setup = new BackedUpCluster({ snapshotEveryEntries: 100, logKeepEntries: 1 });
  await setup.backUp();
  setup.leader.engine?.backupFeed.retainLogAfter(retainedAfter);
  setup.storage.isFull = true;
  const [during] = setup.write();
  await setup.ship();
  setup.write(120);
  setup.write();
  setup.cluster.clock.run(1_000);
  expect(setup.failures).toEqual(['no space left']);
  setup.storage.isFull = false;
  await setup.backUp();
  await expectLatestState(setup);
  const verified = await verifyTimeline(await catalog(), quiet);
  expect([verified.faults, verified.periods.length]).toEqual([[], periods]);
  expect(await stateAt(during?.zxid).then(() => 'recovered', messageOf)).toMatch(periods === 1 ? 'recovered' : 'is in a gap');
});

test('if the storage is emptied, the shipper reports it and starts again with a snapshot', async () => {
  const setup = new BackedUpCluster();
  await setup.backUp();
  rmSync(root, { recursive: true });
  setup.cluster.clock.run(301_000);
  await setup.backUpWithSnapshot();
  expect(setup.failures).toEqual([expect.stringContaining('are missing from')]);
  await expectLatestState(setup);
});

test('a cluster that was started from a copy of the data directories does not write to the timeline', async () => {
  // Simulated clusters are deterministic, so both have the same cluster ID.
  const [original, copy] = [new BackedUpCluster(), new BackedUpCluster()];
  await original.backUp();
  original.write(3);
  await original.backUp();
  const files = readdirSync(root, { recursive: true });
  copy.write(30);
  await copy.ship();
  expect(copy.failures).toEqual([expect.stringContaining('give it another --backup-url')]);
  expect(readdirSync(root, { recursive: true })).toEqual(files);
});

test('retention deletes old objects, and what remains is complete', async () => {
  const setup = new BackedUpCluster({}, 4_000);
  await setup.backUp();
  const [oldest] = setup.write();
  for (let n = 0; n < 8; n += 1) {
    setup.cluster.clock.run(2_000);
    setup.write();
    await setup.backUpWithSnapshot();
  }
  while (((await catalog()).snapshots[0]?.index ?? 0) <= (oldest?.zxid ?? 0)) await setup.ship();
  await expect(stateAt(oldest?.zxid)).rejects.toThrow('does not reach back that far');
  const { faults, periods } = await verifyTimeline(await catalog(), quiet);
  expect(faults).toEqual([]);
  expect((periods[0]?.to.timeMs ?? 0) - (periods[0]?.from.timeMs ?? 0)).toBeGreaterThanOrEqual(4_000);
});

test.each([
  ['waits until the backup has stored the log', false, 1],
  ['completes within the default timeout if the backup fails', true, 2],
])('a purge %s', async (_, isFull, periods) => {
  const setup = new BackedUpCluster();
  await setup.backUp();
  const { cluster, leader } = setup;
  leader.engine?.backupFeed.retainLogAfter(0);
  setup.write();
  setup.storage.isFull = isFull;
  let isPurged = false;
  const call = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: true, minZxid: 0 };
  leader.engine?.purgeHistory(call, ({ ok }) => (isPurged = ok));
  cluster.clock.run(2_000);
  await setup.ship();
  cluster.clock.until(() => isPurged, isFull ? 6_000 : 500);
  setup.storage.isFull = false;
  await setup.backUp();
  expect((await catalog()).periods).toHaveLength(periods);
});

test('refuses to replay the log beyond a feature level that the reader does not support', async () => {
  const setup = new BackedUpCluster({ superuserX509: ROOT });
  const { cluster } = setup;
  const current = defaultEngineOptions.featureLevel;
  const next = current + 1;
  const [before] = setup.write(1);
  await setup.backUpWithSnapshot();
  for (const replica of cluster.replicas) {
    replica.crash();
    replica.overrides = { featureLevel: next };
    replica.start();
  }
  cluster.untilReady();
  awaitSuccess(cluster, requestChange(setup.leader, { featureLevel: next }));
  expect(setup.leader.logLines.join()).toContain(`"featureLevel":${next}`);
  await setup.backUp();
  const older = { ...quiet, engine: { ...defaultEngineOptions, replica: 0, initialMembers: [] } };
  await expect(readState(await catalog(), { type: 'latest' }, older)).rejects.toThrow(
    `feature level ${next}, which this version cannot replay`,
  );
  expect((await readState(await catalog(), { type: 'zxid', zxid: before?.zxid ?? 0 }, older)).header.featureLevel).toBe(current);
});

describe('damage to an object', () => {
  const flip = (file: string): void => {
    const bytes = readFileSync(file);
    bytes.writeUInt8(bytes.readUInt8(bytes.length >> 1) ^ 1, bytes.length >> 1);
    writeFileSync(file, bytes);
  };
  const damages: readonly (readonly [string, (file: string, other: string) => void])[] = [
    ['missing', (file) => rmSync(file)],
    ['empty', (file) => truncateSync(file, 0)],
    ['truncated', (file) => truncateSync(file, readFileSync(file).length - 5)],
    ['corrupted', flip],
    ['swapped', (file, other) => cpSync(other, file)],
  ];

  let intact: string;
  let setup: BackedUpCluster;

  // Builds a timeline with two snapshots, and three log objects after the second.
  beforeAll(async () => {
    root = intact = mkdtempSync(join(tmpdir(), 'grove-shipping-'));
    setup = new BackedUpCluster({}, 40_000);
    await setup.backUp();
    setup.cluster.clock.run(11_000);
    setup.write();
    await setup.backUpWithSnapshot();
    for (let n = 0; n < 3; n += 1) {
      setup.write();
      // Wait until the head may be written again.
      setup.cluster.clock.run(1_200);
      await setup.backUp();
    }
  });
  beforeEach(() => cpSync(intact, root, { recursive: true }));
  afterAll(() => rmSync(intact, { recursive: true }));

  const cases = damages.flatMap(([name, damage]) => [
    [`a log object that is ${name}`, -2, damage] as const,
    [`a newest log object that is ${name}`, -1, damage] as const,
  ]);

  test.each(cases)('%s is named, together with the latest recoverable moment', async (_, position, damage) => {
    const file = filesIn('logs').at(position) ?? '';
    const [last = '', first = ''] = basename(file).split('-');
    damage(file, filesIn('logs')[0] ?? '');
    expect((await verifyTimeline(await catalog(), quiet)).faults).toEqual([expect.stringContaining(`logs/${last}-${first}-`)]);
    const before = Number(first) - 1;
    await expect(stateAt()).rejects.toThrow(new RegExp(`logs/${last}-${first}-.*pass --at ${before}$`));
    expect((await stateAt(before)).header.zxid).toBe(before);
  });

  test.each(damages)('a newest snapshot that is %s is named, and the previous one takes its place', async (_, damage) => {
    const [previous = '', newest = ''] = filesIn('full');
    damage(newest, previous);
    expect((await verifyTimeline(await catalog(), quiet)).faults).toEqual([expect.stringContaining(newest)]);
    await expectLatestState(setup);
  });

  test.each(damages)('if the head is %s, the end is unknown, so recovery needs an explicit moment', async (_, damage) => {
    damage(filesIn('heads')[0] ?? '', filesIn('logs')[0] ?? '');
    await expect(stateAt()).rejects.toThrow(/heads\/.*pass --at \d+$/);
  });
});
