import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { RUN_SOURCES } from '../cluster/repository';

/** The exploration runs in a child process, which is faster than Jest's sandbox and confines planted faults. */
const main = join(__dirname, 'main.ts');

function start(...args: string[]) {
  const child = spawn(process.execPath, [...RUN_SOURCES, main, ...args]);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  return { child, ended: once(child, 'close').then(([status]) => ({ status: status as number | null, output })) };
}

const explore = (...args: string[]) => start(...args).ended;

jest.setTimeout(120_000);

describe('the exploration', () => {
  it('exhausts small bounds without a violation', async () => {
    const bounds = ['replication', 'early-commit', 'damage', 'damage-election', 'transfer-restart', 'writes=1 changes=1'];
    const { status, output } = await explore(...bounds.flatMap((name) => ['--bounds', name]));
    expect(output).toMatch(/\n6 of 6 bounds exhausted, 0 violations\n$/);
    expect(status).toBe(0);
  });

  it.each([
    ['repaired-too-early', 'durability'],
    ['vote-forgotten', 'election safety'],
    ['read-unconfirmed', 'linearizable reads'],
    ['read-index-below-announced', 'linearizable reads'],
    ['unsynced-announced', 'durability'],
    ['joint-majority-forgotten', 'durability'],
  ])('finds the planted fault %s as a violation of %s', async (fault, invariant) => {
    const { status, output } = await explore('--plant', fault);
    expect(output).toContain(`VIOLATION of ${invariant}: `);
    expect(status).toBe(1);
  });

  it('prints a shortest trace, however wide the bounds are', async () => {
    const { output } = await explore('--plant', 'unsynced-announced', '--bounds', 'writes=3 reads=2 restarts=1 earlyCommit slowDisks=1');
    expect(output.match(/\d+\. replica .*/g)).toEqual([
      '1. replica 1 proposes a write',
      '2. replica 2 receives from 1: durable 2 term 1',
      '3. replica 2 receives from 1: append term 1 after 1/1 commit 1 [2..2 entries of 1]',
    ]);
  });

  it('does not report bounds as exhausted if it stops at the state limit', async () => {
    const { status, output } = await explore('--bounds', 'replication', '--states', '100');
    expect(output).toMatch(/NOT exhausted \(state limit\).*\nNot exhausted: replication\n0 of 1 bounds exhausted/);
    expect(status).toBe(0);
  });

  it('reports how far it came if it is interrupted', async () => {
    const { child, ended } = start('--bounds', 'everything', '--bounds', 'damage');
    await once(child.stdout, 'data');
    child.kill('SIGINT');
    const { status, output } = await ended;
    expect(output).toMatch(/NOT exhausted \(interrupted\).*\nNot exhausted: everything, damage\n/);
    expect(status).toBe(130);
  });

  it.each(['--bounds=writes=8', '--bounds=slowDisks=4', '--states=0', '--plant=none'])('rejects %s', async (option) => {
    expect(await explore(option)).toMatchObject({ status: 2 });
  });
});
