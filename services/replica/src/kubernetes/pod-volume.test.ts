import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PodVolume } from './pod-volume';

describe("a pod's data directory", () => {
  let dataDir: string;
  let volume: PodVolume;
  beforeEach(() => {
    dataDir = mkdtempSync(join(tmpdir(), 'grove-pod-'));
    volume = new PodVolume(dataDir);
  });
  afterEach(() => rmSync(dataDir, { recursive: true }));

  const fill = (text: string): void => {
    mkdirSync(join(dataDir, 'log'), { recursive: true });
    writeFileSync(join(dataDir, 'log', text), text);
    writeFileSync(join(dataDir, 'witness'), text);
  };
  const leave = (reserveBytes: number, nowMs: number): string | null => {
    volume.markLeft();
    return volume.archiveDataIfLeft(reserveBytes, nowMs);
  };

  it('is unchanged while the replica is a member', () => {
    fill('one');
    expect(volume.archiveDataIfLeft(0, 0)).toBeNull();
    expect(readdirSync(dataDir)).toEqual(['log', 'witness']);
  });

  it('keeps only the latest archived data after the replica leaves the cluster, and none if disk space is low', () => {
    fill('one');
    const first = leave(0, 1_000) ?? '';
    expect(readdirSync(join(first, 'log'))).toEqual(['one']);
    expect(readdirSync(dataDir)).toEqual([expect.stringMatching(/^removed-1970-/)]);
    fill('two');
    const second = leave(0, 2_000) ?? '';
    expect(readdirSync(join(second, 'log'))).toEqual(['two']);
    expect(existsSync(first)).toBe(false);
    fill('three');
    expect(leave(Number.MAX_SAFE_INTEGER, 3_000)).toBe('');
    expect(readdirSync(dataDir)).toEqual([]);
  });
});
