import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpuMsBetween, treeUsage, type TreeUsage } from './process-tree';

function usage(threads: Record<string, number>, coarseCpuMs: number): TreeUsage {
  return { threadCpuMs: new Map(Object.entries(threads)), coarseCpuMs, roundingMs: 40, residentBytes: 0 };
}

describe('the usage of a process tree', () => {
  test.each([
    ['is more precise than a clock tick', usage({ 1: 100 }, 100), usage({ 1: 102.5 }, 110), 2.5],
    ['includes a new thread', usage({ 1: 100 }, 100), usage({ 1: 101, 2: 3 }, 100), 4],
    ['includes a thread that has exited', usage({ 1: 100, 2: 50 }, 150), usage({ 1: 101 }, 350), 200],
    ['uses clock ticks without scheduler statistics', usage({ 1: 0 }, 100), usage({ 1: 0 }, 120), 20],
  ])('%s', (_, before, after, cpuMs) => {
    expect(cpuMsBetween(before, after)).toBe(cpuMs);
  });

  (process.platform === 'linux' ? test : test.skip)('includes child processes (requires Linux)', async () => {
    const child = spawn('cat');
    const { threadCpuMs } = treeUsage(process.pid);
    child.stdin.end();
    await once(child, 'exit');
    expect([...threadCpuMs.keys()]).toEqual(expect.arrayContaining([String(process.pid), String(child.pid)]));
  });
});
