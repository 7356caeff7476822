import type { PeerStatus } from '../ports';
import { OwnStatusMonitor } from './own-status-monitor';

function createMonitor(address: string | null = 'r1:7420', isPod = false) {
  const fatal: string[] = [];
  const warnings: string[] = [];
  const clock = { nowMs: 0 };
  const host = {
    log: (_level: string, message: string) => void warnings.push(message),
    fatal: (reason: string) => void fatal.push(reason),
  };
  const monitor = new OwnStatusMonitor({ replica: 1, isPod }, { nowMs: () => clock.nowMs }, host);
  const own = { onPeerReport: (peer: number, status: PeerStatus) => monitor.onPeerReport(peer, status, address, false) };
  return { own, fatal, warnings, clock };
}

test("S61 a copy of a running replica exits and names the original's address, unless a peer has accepted the copy", () => {
  const copy = createMonitor();
  copy.own.onPeerReport(2, 'copy');
  expect(copy.fatal).toEqual([expect.stringContaining('data directory is a copy: replica 1 is already running at r1:7420')]);
  const displaced = createMonitor();
  displaced.own.onPeerReport(3, 'counts');
  displaced.own.onPeerReport(2, 'copy');
  expect(displaced.fatal).toEqual([]);
  displaced.own.onPeerReport(3, 'copy');
  expect(displaced.fatal).toHaveLength(1);
});

test('a replica with data from before a recovery exits, unless the reporting peer had accepted it earlier', () => {
  const returned = createMonitor();
  returned.own.onPeerReport(3, 'counts');
  returned.own.onPeerReport(2, 'superseded');
  expect(returned.fatal).toEqual([expect.stringContaining('predates a recovery of the cluster')]);
  const serving = createMonitor();
  serving.own.onPeerReport(2, 'counts');
  serving.own.onPeerReport(2, 'superseded');
  serving.clock.nowMs = 4_000;
  serving.own.onPeerReport(2, 'superseded');
  expect(serving.fatal).toEqual([]);
  expect(serving.warnings).toEqual([expect.stringContaining('stop that peer and restart it with an empty data directory')]);
});

test('a replica with a rolled-back data directory exits on the first report and explains how to rejoin', () => {
  const old = createMonitor();
  old.own.onPeerReport(3, 'counts');
  old.own.onPeerReport(2, 'forgotten');
  expect(old.fatal).toEqual([expect.stringContaining('restart with an empty data directory')]);
});

test('a replica that stays unreachable logs one warning', () => {
  const { own, warnings, fatal, clock } = createMonitor();
  for (; clock.nowMs < 10_000; clock.nowMs += 1_000) own.onPeerReport(2, 'unreached');
  expect([warnings.length, fatal.length]).toEqual([1, 0]);
  expect(warnings[0]).toContain('grove member move');
});

test('a pod that stays unreachable points to DNS instead of advising a move', () => {
  const { own, warnings, clock } = createMonitor('grove-0.grove-peers:7420', true);
  for (; clock.nowMs < 10_000; clock.nowMs += 1_000) own.onPeerReport(2, 'unreached');
  expect(warnings).toEqual([expect.stringContaining('DNS')]);
  expect(warnings[0]).not.toContain('member move');
});

test('a replica that has not joined a cluster logs no warning', () => {
  const { own, warnings, fatal, clock } = createMonitor(null);
  for (; clock.nowMs < 10_000; clock.nowMs += 1_000) own.onPeerReport(2, 'other');
  expect([warnings, fatal]).toEqual([[], []]);
  // The replica still exits if a peer reports that it is running on a copied data directory.
  own.onPeerReport(2, 'copy');
  expect(fatal).toHaveLength(1);
});
