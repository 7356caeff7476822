import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import { startReplica } from '@grove/local-cluster';
import type { CommandResult } from '../../cluster/grove-command';
import { groveCommand, runInTerminal } from '../../cluster/terminal-command';
import { until } from '../../cluster/until';

/** These tests need a real `grove` process: they cover output errors, signals and terminals. */

const WAIT_MS = 20_000;
const TEST_MS = 60_000;

let replica: Awaited<ReturnType<typeof startReplica>>;
let client: GroveClient;
let directory: string;
let environment: Record<string, string>;

beforeAll(async () => {
  const digest = createHash('sha1').update('super:secret').digest('base64');
  replica = await startReplica({ settings: { 'superuser-digest': `super:${digest}` } });
  client = await connect({ endpoints: replica.endpoints });
  await client.create('/large', randomBytes(900_000));
  await client.create('/small', 'x');
}, TEST_MS);
afterAll(async () => {
  await client.close();
  await replica.stop();
});
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'grove-processes-'));
  environment = { HOME: directory, GROVE_ENDPOINTS: replica.endpoints.join(','), GROVE_AUTH: 'digest:super:secret' };
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function bash(script: string): Promise<CommandResult> {
  const child = spawn('bash', ['-o', 'pipefail', '-c', `grove() { ${groveCommand} "$@"; }; ${script}`], {
    cwd: directory,
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let [out, err] = ['', ''];
  child.stdout.on('data', (data) => (out += String(data)));
  child.stderr.on('data', (data) => (err += String(data)));
  return new Promise((resolve) => child.once('close', (code) => resolve({ code, out, err })));
}

const textOf = (name: string): string => (existsSync(join(directory, name)) ? readFileSync(join(directory, name), 'utf8') : '');

test.each<[string, number, RegExp]>([
  ['grove get /small > /dev/full', 1, /ENOSPC/],
  ['grove --version > /dev/full', 1, /ENOSPC/],
  ['grove lock /quiet -- true > /dev/full', 0, /^$/],
  ['ulimit -f 8; grove get /large > file', 1, /EFBIG/],
  ['grove get /large | head -c 1', 0, /^$/],
  ['grove backup save - > /dev/full', 1, /ENOSPC/],
  ['grove backup save - | head -c 1', 1, /incomplete/],
  ['mkfifo fifo; head -c 1 fifo & grove backup save fifo', 1, /incomplete/],
  ['grove backup save - | cat > file && grove backup verify file', 0, /^saved -: \d+ znodes/],
  ['ln -s /dev/stdout link; grove backup save link | cat > file && grove backup verify file', 0, /^saved link: /],
  ['grove backup save /dev/fd/3 3>&1 > file 2>&3 | cat >&2', 2, /also receives standard error/],
  ['grove backup save - > file 2>&1 || { code=$?; cat file >&2; exit $code; }', 2, /also receives standard error/],
  ['echo old > file; grove backup save /dev/stdout >> file', 2, /cannot be appended/],
  ['exec 3<> file; rm file; grove backup save /dev/fd/3 && grove backup verify /dev/fd/3', 0, /^$/],
  ['ulimit -f 8; grove backup save file || { code=$?; ls >&2; exit $code; }', 1, /EFBIG.*\n$/],
  ['grove backup verify - < /dev/null', 2, /standard input/],
  [String.raw`printf 'get /large\nget /small\n' | grove shell | head -c 1`, 1, /remaining commands/],
])(
  '%s exits with %d',
  async (script, code, err) => {
    expect(await bash(script)).toMatchObject({ code, err: expect.stringMatching(err) as string });
  },
  TEST_MS,
);

describe('grove backup drill', () => {
  const leftovers = (): string[] => readdirSync(join(directory, 'tmp'));
  beforeEach(async () => {
    mkdirSync(join(directory, 'tmp'));
    environment['TMPDIR'] = join(directory, 'tmp');
    await client.create('/drilled-', '', { sequential: true, acl: [{ rights: 1, identity: { scheme: 'ip', id: '192.0.2.1' } }] });
    await client.create('/alive-', '', { sequential: true, ephemeral: true });
    expect(await bash('grove backup save --dir backups')).toMatchObject({ code: 0 });
  }, TEST_MS);

  test(
    'verifies the newest backup in a scratch replica, and fails if it is too old',
    async () => {
      const { code, out, err } = await bash('grove backup drill backups --max-age 1ms --json');
      expect([code, err, leftovers()]).toEqual([1, expect.stringContaining('old, and the limit is'), []]);
      const report = JSON.parse(out) as { readonly znodes: number };
      // The three reserved znodes and the ephemeral one are not compared.
      expect(report).toMatchObject({ passed: false, compared: report.znodes - 4 });
    },
    TEST_MS,
  );

  test(
    'removes the scratch replica after Ctrl-C',
    async () => {
      const script = `${groveCommand} backup drill backups & until [ -n "$(ls tmp)" ]; do kill -0 $! || exit; sleep 0.01; done; kill -INT $!; wait $!`;
      expect([await bash(script), leftovers()]).toEqual([{ code: 130, out: '', err: '' }, []]);
    },
    TEST_MS,
  );
});

test(
  'the shell joins continued lines and does not run a truncated command',
  async () => {
    writeFileSync(join(directory, 'script'), '\ufeffcreate /joined \\\r\n  "a\\\r\nb"\u00a0c\r\ndelete /joined \\\r\n');
    expect((await bash('grove shell < script')).code).toBe(2);
    expect(Buffer.from((await client.getData('/joined')).data).toString()).toBe('ab\u00a0c');
  },
  TEST_MS,
);

describe.each(['without a terminal', 'at a terminal'])('grove lock %s', (where) => {
  /**
   * Starts a shell job that runs a worker script under `grove lock`. When the worker receives a signal, it delays its exit until the file
   * `go` exists. The result includes the pid of `grove`.
   */
  async function startJob(
    path: string,
    worker = 'sh worker',
  ): Promise<{ readonly pid: number; readonly ended: Promise<unknown>; readonly notes: () => string }> {
    const stop = 'echo stopping >> log; while [ -e worker ] && [ ! -e go ]; do sleep 0.05; done; echo stopped >> log; exit';
    writeFileSync(join(directory, 'worker'), `trap '${stop}' TERM QUIT; echo started >> log; while [ -e worker ]; do sleep 0.05; done`);
    // The outer shell keeps running, so that the terminal does not hang up when `grove` exits.
    const job = `${groveCommand} lock ${path} -- sh -c 'echo $PPID > pid; ${worker}; echo done' 2> notes`;
    writeFileSync(join(directory, 'job'), `cd ${directory}; ulimit -c 0; ${job}; while [ -e worker ] && [ ! -e go ]; do sleep 0.05; done`);
    const command = `sh ${join(directory, 'job')}`;
    const ended = where === 'at a terminal' ? runInTerminal(command, { environment }).ended : bash(command);
    await until('the worker runs', WAIT_MS, () => textOf('log') === 'started\n');
    return { pid: Number(textOf('pid')), ended, notes: () => textOf('notes') };
  }

  /** With job control, bash starts the worker in a process group of its own, as timeout(1) does. */
  const IN_OWN_GROUP = 'bash -c "set -m; sh worker & wait"';

  test.each([
    ['SIGTERM', 'sh worker'],
    ['SIGQUIT', 'sh worker'],
    ['SIGTERM', IN_OWN_GROUP],
  ] as const)(
    'after %s, keeps the lock until the worker that a script started with `%s` has exited',
    async (signal, worker) => {
      const path = `/${signal}-${where.length}-${worker.length}`;
      const job = await startJob(path, worker);
      process.kill(job.pid, signal);
      await until('grove reports the wait', WAIT_MS, () => job.notes().includes('keeping the lock'));
      expect(textOf('log')).toBe('started\nstopping\n');
      expect((await client.exists(path))?.numChildren).toBe(1);
      writeFileSync(join(directory, 'go'), '');
      await job.ended;
      expect(textOf('log')).toBe('started\nstopping\nstopped\n');
      expect((await client.exists(path))?.numChildren ?? 0).toBe(0);
    },
    TEST_MS,
  );

  test(
    'waits for an orphaned child process that has cleared its environment',
    async () => {
      const path = `/orphan-${where.length}`;
      const job = await startJob(path, '(env -i sh worker &)');
      await until('grove reports the wait', WAIT_MS, () => job.notes().includes('keeping the lock'));
      expect((await client.exists(path))?.numChildren).toBe(1);
      writeFileSync(join(directory, 'go'), '');
      process.kill(job.pid, 'SIGTERM');
      await job.ended;
      expect(textOf('log')).toBe('started\nstopping\nstopped\n');
    },
    TEST_MS,
  );

  test(
    'terminates the job if grove is killed',
    async () => {
      const job = await startJob(`/killed-${where.length}`, IN_OWN_GROUP);
      process.kill(job.pid, 'SIGTSTP');
      await until('grove refuses to be suspended', WAIT_MS, () => job.notes().includes('ignoring SIGTSTP'));
      process.kill(job.pid, 'SIGKILL');
      await until('the worker gets SIGTERM', WAIT_MS, () => textOf('log').includes('stopping'));
      writeFileSync(join(directory, 'go'), '');
      await job.ended;
    },
    TEST_MS,
  );
});
