import { runSeeds, seedRange } from '../runner';

test("an import equals its source, continues above ZooKeeper's zxids and keeps its sessions, despite crashes and partitions", async () => {
  const summary = await runSeeds('import', seedRange(1, 6));
  expect(summary.violations).toEqual([]);
  expect(summary.missing()).toEqual([]);
}, 120_000);
