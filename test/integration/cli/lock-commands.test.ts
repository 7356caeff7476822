import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { NO_SESSION_EXPIRY } from '../../cluster/no-session-expiry';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { shareCluster, withCluster } from '../../cluster/with-cluster';

// Sessions outlast the tests, so a lock passes to the next waiter only if its holder releases it.
const withReplica = shareCluster({ name: 'lock-commands', replicas: 1, flags: NO_SESSION_EXPIRY });

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const WAIT_MS = 30_000;

interface Running {
  readonly process: ChildProcess;
  readonly ended: Promise<{ readonly code: number | null; readonly out: string; readonly err: string }>;
  out(): string;
  err(): string;
}

const running = new Set<ChildProcess>();
afterEach(() => {
  for (const child of running) child.kill('SIGKILL');
  running.clear();
});

function grove(cluster: GroveCluster, ...args: readonly string[]): Running {
  const child = spawn(process.execPath, [GROVE, '--endpoints', cluster.endpoints().join(','), ...args], {
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  running.add(child);
  child.stdin.end('from stdin\n');
  let out = '';
  let err = '';
  child.stdout.on('data', (data) => (out += String(data)));
  child.stderr.on('data', (data) => (err += String(data)));
  const ended = new Promise<{ code: number | null; out: string; err: string }>((resolve) => {
    child.once('close', (code) => {
      running.delete(child);
      resolve({ code, out, err });
    });
  });
  return { process: child, ended, out: () => out, err: () => err };
}

/** Returns the lines that the commands have written so far. */
const linesOf = (file: string): string[] => (existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : []);

test('grove lock serializes commands, gives them increasing fencing tokens, and exits with their exit code', async () => {
  await withReplica(async (cluster) => {
    const log = join(cluster.directory, 'log');
    const script = `echo "in $GROVE_LOCK_TOKEN" >> ${log}; sleep 0.1; echo "out $GROVE_LOCK_TOKEN" >> ${log}`;
    const all = await Promise.all([1, 2, 3, 4].map(() => grove(cluster, 'lock', '/locks/turns', '--', 'sh', '-c', script).ended));
    expect(all.map(({ code }) => code)).toEqual([0, 0, 0, 0]);
    const lines = linesOf(log);
    const tokens = lines.filter((line) => line.startsWith('in ')).map((line) => Number(line.slice(3)));
    expect(tokens).toEqual([...new Set(tokens)].sort((one, other) => one - other));
    expect(lines).toEqual(tokens.flatMap((token) => [`in ${token}`, `out ${token}`]));

    const ends = await Promise.all([
      grove(cluster, 'lock', '/locks/b', '--', 'sh', '-c', 'cat; echo $GROVE_LOCK_PATH; echo told >&2; exit 7').ended,
      grove(cluster, 'lock', '/locks/c', '--', 'sh', '-c', 'kill -KILL $$').ended,
      grove(cluster, 'lock', '/locks/d', '--', 'no-such-command').ended,
      grove(cluster, 'lock', '/locks/e').ended,
      grove(cluster, 'lock', '/', '--', 'true').ended,
      grove(cluster, 'lock', '/locks/f', '--shared', '--permits', '2', '--', 'true').ended,
    ]);
    expect(ends.map(({ code }) => code)).toEqual([7, 137, 127, 2, 2, 2]);
    expect(ends[0]).toEqual({ code: 7, out: 'from stdin\n/locks/b\n', err: 'told\n' });
  });
}, 90_000);

test.each([
  ['lock', [], /-lock-\d{10}$/],
  ['lock', ['--naming', 'kazoo'], /__lock__\d{10}$/],
  ['lock', ['--naming', 'kazoo', '--shared'], /__rlock__\d{10}$/],
  ['elect', ['--naming', 'kazoo'], /__lock__\d{10}$/],
])('grove %s %j names its lock node %s', async (command, options, name) => {
  await withReplica(async (cluster) => {
    const { code, out } = await grove(cluster, command, '/named', ...options, '--', 'printenv', 'GROVE_LOCK_ZNODE').ended;
    expect([code, out.trimEnd()]).toEqual([0, expect.stringMatching(name)]);
  });
});

test.each([
  [['lock'], ['elect'], 1, /not reentrant/],
  [['lock'], ['lock', '--wait', '0'], 75, /could not acquire/],
  [['lock', '--shared'], ['lock', '--shared'], 0, /^$/],
])('under grove %j, grove %j on the same path exits with %i', async (outer, inner, code, message) => {
  await withReplica(async (cluster) => {
    const nested = [process.execPath, GROVE, '--endpoints', cluster.endpoints().join(), ...inner, '/nested', '--', 'true'];
    const result = await grove(cluster, ...outer, '/nested', '--', ...nested).ended;
    expect(result).toMatchObject({ code, err: expect.stringMatching(message) as string });
  });
});

test('a semaphore rejects --naming kazoo', async () => {
  await withReplica(async (cluster) => {
    const result = await grove(cluster, 'lock', '/named', '--naming', 'kazoo', '--permits', '2', '--', 'echo', 'ran').ended;
    expect(result).toEqual({ code: 2, out: '', err: expect.stringContaining('--naming kazoo cannot be used with --permits') as string });
  });
});

test('a failed lock attempt names the holder, and Ctrl-C releases the lock to the next waiter', async () => {
  await withReplica(async (cluster) => {
    const log = join(cluster.directory, 'log');
    const holder = grove(cluster, 'lock', '/locks/a', '--name', 'first', '--', 'sh', '-c', `echo in >> ${log}; exec sleep 60`);
    await until('the first command holds the lock', WAIT_MS, () => linesOf(log).includes('in'));
    const refused = await grove(cluster, 'lock', '/locks/a', '--wait', '0', '--', 'true').ended;
    expect(refused).toEqual({ code: 75, out: '', err: 'grove: could not acquire /locks/a: held by first\n' });
    expect((await grove(cluster, 'lock', '/locks/a', '--wait', '0.2', '--shared', '--', 'true').ended).code).toBe(75);

    const next = grove(cluster, 'lock', '/locks/a', '--name', 'second', '--', 'true');
    await until('the second command names the holder', WAIT_MS, () => next.err().includes('held by first'));
    const listed = await grove(cluster, 'holders', '/locks/a', '--output', 'json').ended;
    expect(JSON.parse(listed.out)).toMatchObject([
      { holds: true, name: 'first' },
      { holds: false, name: 'second' },
    ]);
    expect((await grove(cluster, 'holders', '/locks/a').ended).out).toMatch(/^STATE.*\nholds {2}first .*\nwaits {2}second .*\n$/);

    holder.process.kill('SIGINT');
    expect((await holder.ended).code).toBe(130);
    // The holder releases the lock before it exits, instead of leaving that to its session's expiry.
    expect(await grove(cluster, 'holders', '/locks/a').ended).toMatchObject({
      code: 0,
      out: expect.not.stringContaining('first') as string,
    });
    expect((await next.ended).code).toBe(0);
    expect((await grove(cluster, 'holders', '/locks/a').ended).out).toBe('no holders or waiters\n');
  });
}, 90_000);

test('grove holders --follow prints each new list, also after its replica has restarted', async () => {
  await withCluster({ name: 'holders-follow', replicas: 1, flags: NO_SESSION_EXPIRY }, async (cluster) => {
    const follower = grove(cluster, 'holders', '/lock', '--follow', '--json', '--timeout', '30');
    const shows = (pattern: RegExp): Promise<unknown> => until(`the list matches ${pattern}`, WAIT_MS, () => pattern.test(follower.out()));
    await shows(/^\[\]\n$/);
    const holder = grove(cluster, 'lock', '/lock', '--name', 'first', '--', 'sleep', '60');
    await shows(/"holds":true,"name":"first".*\n$/);
    await cluster.kill(1);
    cluster.startReplica(1);
    await cluster.waitReady();
    holder.process.kill('SIGINT');
    await shows(/\n\[\]\n$/);
    follower.process.kill('SIGINT');
    expect((await follower.ended).out.split('\n')).toHaveLength(4);
  });
}, 90_000);

test('a command is terminated if the session that holds its lock is lost, and grove elect then rejoins the election', async () => {
  await withCluster(
    {
      name: 'lock-lost',
      replicas: 1,
      flags: { 'session-timeout-min-ms': 1_000, 'session-timeout-default-ms': 2_000, 'session-timeout-max-ms': 2_000 },
    },
    async (cluster) => {
      const log = join(cluster.directory, 'log');
      const script = (name: string): string[] => ['sh', '-c', `echo ${name} $$ >> ${log}; sleep 60; echo never >> ${log}`];
      const runsOf = (name: string): number => linesOf(log).filter((line) => line.startsWith(`${name} `)).length;
      const leader = grove(cluster, 'elect', '/leader', '--', ...script('leader'));
      await until('the candidate is the leader', WAIT_MS, () => runsOf('leader') > 0);
      // On a busy machine, the elected `grove` process can stall at any time. After each stall it is elected again and reruns its command.
      // Force one stall here, so that any assertion below that assumes a single run fails on every machine, not only on a busy one.
      leader.process.kill('SIGSTOP');
      await grove(cluster, 'lock', '/leader', '--', 'true').ended;
      leader.process.kill('SIGCONT');
      const lock = grove(cluster, 'lock', '/locks/a', '--', ...script('lock'));
      await until('the lock and the leadership are held', WAIT_MS, () => runsOf('lock') > 0 && runsOf('leader') > 1);
      for (const { process } of [lock, leader]) process.kill('SIGSTOP');
      const next = await Promise.all(['/locks/a', '/leader'].map((path) => grove(cluster, 'lock', path, '--', 'echo', 'ran').ended));
      // The successors must get the locks. With so short a session, a stall can make them lose those again, which they report.
      for (const { code, out, err } of next)
        expect(`${out}${code} ${code === 0 ? '' : err}`).toMatch(/^ran\n0|1 .*this process stalled.*The command has exited/s);
      const earlierRuns = runsOf('leader');
      for (const { process } of [lock, leader]) process.kill('SIGCONT');

      const end = await lock.ended;
      expect(end.code).toBe(1);
      expect(end.err).toMatch(/^grove: \/locks\/a is no longer held: .*The command has exited \(exit code 143\)\n$/);
      await until('the candidate is the leader again', WAIT_MS, () => {
        if (runsOf('leader') > earlierRuns) return true;
        throw new Error(`exit code ${leader.process.exitCode}, signal ${leader.process.signalCode}, stderr: ${leader.err()}`);
      });
      expect(leader.err()).toContain('rejoining the election');
      leader.process.kill('SIGTERM');
      expect((await leader.ended).code).toBe(143);
      expect(linesOf(log)).not.toContain('never');
      for (const line of linesOf(log)) expect(() => process.kill(Number(line.split(' ')[1]), 0)).toThrow('ESRCH');
    },
  );
}, 90_000);
