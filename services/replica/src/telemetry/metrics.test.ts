import { createMetrics, type ReplicaGauges } from './metrics';

const gauges: ReplicaGauges = {
  term: 3,
  isLeader: true,
  hasLeader: true,
  ready: true,
  commitIndex: 40,
  appliedIndex: 39,
  historyFirstZxid: 1,
  historyBytes: 900,
  znodes: 12,
  quotasExceeded: 2,
  diskFreeBytes: 700,
  diskReserveBytes: 900,
  diskLow: true,
  memoryBytes: 600,
  memoryMaxBytes: 800,
  refusedForMemory: true,
  refusedForDisk: false,
  diskWaitingMs: 1_500,
  watches: 2,
  sessions: 5,
  connections: 4,
  members: 3,
  featureLevel: 1,
};

describe('metrics', () => {
  test('a slow scrape yields to the event loop and reports consistent gauges, and concurrent callers share the result or error of the next scrape', async () => {
    let nowMs = 0;
    const clock = jest.spyOn(performance, 'now').mockImplementation(() => (nowMs += 1));
    let reads = 0;
    const metrics = createMetrics(() => {
      if (++reads === 2) throw new Error('not now');
      return { ...gauges, term: reads, featureLevel: reads };
    });
    const scrape = () => metrics.registry.metrics().catch(String);
    const first = scrape();
    const earlier = await Promise.race([first, new Promise((resolve) => setImmediate(resolve, 'other work'))]);
    const texts = [...(await Promise.all([first, scrape(), scrape()])), await scrape()];
    clock.mockRestore();
    metrics.stop();
    expect(earlier).toBe('other work');
    expect(texts[0]).toMatch(/^grove_term 1$.*^grove_feature_level 1$/ms);
    expect(texts.slice(1, 3)).toEqual(['Error: not now', 'Error: not now']);
    expect(texts[3]).toMatch(/^grove_term 3$.*^grove_feature_level 3$/ms);
  });

  test('observeMany counts every observation', async () => {
    const metrics = createMetrics(() => null);
    metrics.writeLatencySeconds.observeMany(0.004, 250);
    metrics.writeLatencySeconds.observeMany(99, 2);
    const text = await metrics.registry.metrics();
    metrics.stop();
    expect(text).toContain('grove_write_latency_seconds_bucket{le="0.002"} 0\n');
    expect(text).toContain('grove_write_latency_seconds_bucket{le="0.005"} 250\n');
    expect(text).toContain('grove_write_latency_seconds_bucket{le="10"} 250\n');
    expect(text).toContain('grove_write_latency_seconds_bucket{le="+Inf"} 252\n');
    expect(text).toContain('grove_write_latency_seconds_count 252\n');
    expect(text).toContain('grove_write_latency_seconds_sum 199\n');
  });

  test('a value on a bucket bound belongs to that bucket', async () => {
    const metrics = createMetrics(() => null);
    metrics.fsyncSeconds.observeMany(0.001, 1);
    const text = await metrics.registry.metrics();
    metrics.stop();
    expect(text).toContain('grove_fsync_seconds_bucket{le="0.0005"} 0\n');
    expect(text).toContain('grove_fsync_seconds_bucket{le="0.001"} 1\n');
  });

  test.each(['grove_disk_free_bytes', 'grove_disk_reserve_bytes', 'grove_memory_max_bytes'])(
    '%s is NaN during startup, because 0 has a meaning',
    async (name) => {
      const metrics = createMetrics(() => null);
      const text = await metrics.registry.metrics();
      metrics.stop();
      expect(text).toMatch(new RegExp(`^${name} NaN$`, 'im'));
    },
  );

  test('gauges are read on each scrape and are 0 until the replica has a state', async () => {
    let state: ReplicaGauges | null = null;
    const metrics = createMetrics(() => state);
    expect(await metrics.registry.metrics()).toContain('grove_term 0\n');
    state = gauges;
    const text = await metrics.registry.metrics();
    metrics.stop();
    for (const line of [
      'grove_term 3',
      'grove_members 3',
      'grove_is_leader 1',
      'grove_commit_index 40',
      'grove_applied_index 39',
      'grove_znodes 12',
      'grove_quotas_exceeded 2',
      'grove_disk_free_bytes 700',
      'grove_disk_reserve_bytes 900',
      'grove_disk_low 1',
      'grove_disk_waiting_seconds 1.5',
      'grove_sessions 5',
    ]) {
      expect(text).toContain(`${line}\n`);
    }
  });

  test('only counters end in _total, and all Grove metrics start with grove_', async () => {
    const metrics = createMetrics(() => gauges);
    const described = await metrics.registry.getMetricsAsJSON();
    metrics.stop();
    expect(described.length).toBeGreaterThan(40);
    for (const { name, type, help } of described) {
      expect(name).toMatch(/^(grove|process|nodejs)_[a-z0-9_]+$/);
      expect({ name, endsInTotal: name.endsWith('_total') }).toEqual({ name, endsInTotal: String(type) === 'counter' });
      expect(help.length).toBeGreaterThan(10);
    }
  });
});
