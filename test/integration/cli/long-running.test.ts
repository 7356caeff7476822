import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import { BackgroundGrove, WAIT_MS } from '../../cluster/background-grove';
import { GroveCluster } from '../../cluster/grove-cluster';
import { groveCommand, runInTerminal } from '../../cluster/terminal-command';
import { pause, until } from '../../cluster/until';

jest.setTimeout(90_000);

/** The time within which a signal would have had its effect. */
const EFFECT_MS = 700;
const onLinux = process.platform === 'linux' ? describe : describe.skip;
const hasPidNamespaces = spawnSync('unshare', ['--pid', '--fork', '--mount-proc', 'true']).status === 0;

let cluster: GroveCluster;
let client: GroveClient;
let environment: Record<string, string>;
const started: number[] = [];

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'long-running', replicas: 1 });
  client = await connect({ endpoints: cluster.endpoints() });
  environment = { GROVE_ENDPOINTS: cluster.endpoints().join(',') };
  await client.create('/config', 'x');
});
afterEach(() => {
  for (const pid of started.splice(0)) if (isRunning(pid)) process.kill(pid, 'SIGKILL');
});
afterAll(async () => {
  await client.close();
  await cluster.close();
});

function statOf(pid: number | string): string[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  } catch {
    return [];
  }
}

function isRunning(pid: number): boolean {
  return ['R', 'S', 'D'].includes(statOf(pid)[0] ?? '');
}

function childrenOf(parent: number): { pid: number; state: string }[] {
  return readdirSync('/proc').flatMap((name) => {
    const [state = '', ofName] = statOf(name);
    return /^\d+$/.test(name) && Number(ofName) === parent ? [{ pid: Number(name), state }] : [];
  });
}

/** Returns a job that records its own process ID and that of `grove`, and a function that waits for them. */
function newJob(prelude = ''): { directory: string; job: string; pids: () => Promise<[job: number, grove: number]> } {
  const directory = mkdtempSync(join(cluster.directory, 'job-'));
  const job = join(directory, 'job');
  writeFileSync(job, `#!/bin/sh\n${prelude}\necho $$ $PPID > ${directory}/pids\nwhile :; do sleep 0.1; done\n`, { mode: 0o755 });
  const pids = async (): Promise<[number, number]> => {
    const [, own = '', parent = ''] = await until('the job has started', WAIT_MS, () =>
      /^(\d+) (\d+)\n/.exec(readFileSync(join(directory, 'pids'), 'utf8')),
    );
    started.push(Number(own), Number(parent));
    return [Number(own), Number(parent)];
  };
  return { directory, job, pids };
}

onLinux('under nohup', () => {
  let runs = 0;
  const wrappers = [
    () => `lock /nohup/lock-${++runs}`,
    () => `elect /nohup/election-${++runs}`,
    () => 'register /nohup/web host:80',
    () => 'watch /config',
  ];

  describe.each(wrappers.map((wrapper) => ({ name: wrapper().split(' ')[0], wrapper })))('grove $name', ({ wrapper }) => {
    test.each([
      { shell: 'bash --norc -i', suffix: ' &' },
      { shell: 'sh -i', suffix: '' },
    ])('survives the logout from $shell, and still stops on SIGTERM', async ({ shell, suffix }) => {
      const { directory, job, pids } = newJob();
      const terminal = runInTerminal(shell, { environment: { ...environment, _: '', HISTFILE: '/dev/null' } });
      await terminal.type(`cd ${directory}; nohup ${groveCommand} ${wrapper()} -- ${job}${suffix}\n`, 'nohup.out');
      const [jobPid, grovePid] = await pids();
      terminal.kill();
      await until('the terminal is gone', WAIT_MS, () => statOf(grovePid)[4] === '0' || !isRunning(grovePid));
      await pause(EFFECT_MS);
      expect([jobPid, grovePid].map(isRunning)).toEqual([true, true]);
      process.kill(grovePid, 'SIGTERM');
      await until('both have exited', WAIT_MS, () => ![jobPid, grovePid].some(isRunning));
    });
  });

  test.each(['lock /nohup/detached', 'watch /config'])('grove %s survives SIGHUP without a terminal', async (wrapper) => {
    const { job, pids } = newJob();
    const options = { detached: true, stdio: 'ignore', env: { ...process.env, ...environment, _: '' } } as const;
    const exited = once(spawn('sh', ['-c', `exec nohup ${groveCommand} ${wrapper} -- ${job}`], options), 'exit');
    const [jobPid, grovePid] = await pids();
    process.kill(grovePid, 'SIGHUP');
    await pause(EFFECT_MS);
    expect([jobPid, grovePid].map(isRunning)).toEqual([true, true]);
    process.kill(grovePid, 'SIGTERM');
    await exited;
  });

  test('a command in a script survives SIGHUP, and a service can still handle it', async () => {
    const { directory } = newJob();
    const service = `process.on('SIGHUP', () => console.log('reloaded')); console.log(process.ppid); setInterval(() => {}, 1000)`;
    writeFileSync(
      join(directory, 'script'),
      `${groveCommand} register /nohup/script host:80 -- '${process.execPath}' -e "${service}"; true`,
    );
    const script = spawn('nohup', ['sh', 'script'], { cwd: directory, env: { ...process.env, ...environment, _: '' } });
    let out = '';
    script.stdout.on('data', (data) => (out += String(data)));
    const grovePid = Number(await until('the service has started', WAIT_MS, () => /^\d+\n/.exec(out)));
    started.push(grovePid);
    process.kill(grovePid, 'SIGHUP');
    await until('the service has reloaded', WAIT_MS, () => out.includes('reloaded'));
    expect((await client.getChildren('/nohup/script')).children).toHaveLength(1);
    process.kill(grovePid, 'SIGTERM');
    await once(script, 'exit');
  });

  test('a SIGHUP long after the logout reaches the service', async () => {
    const { directory, job, pids } = newJob();
    const service = `process.on('SIGHUP', () => console.log('reloaded')); require('child_process').spawn('${job}', { detached: true }); setInterval(() => {}, 1000)`;
    const terminal = runInTerminal('sh -i', { environment: { ...environment, _: '' } });
    await terminal.type(
      `cd ${directory}; nohup ${groveCommand} register /nohup/reload host:80 -- '${process.execPath}' -e "${service}"\n`,
      'nohup.out',
    );
    const [, servicePid] = await pids();
    const grovePid = Number(statOf(servicePid)[1]);
    started.push(grovePid);
    terminal.kill();
    await until('the service has reloaded', WAIT_MS, async () => {
      process.kill(grovePid, 'SIGHUP');
      await pause(EFFECT_MS);
      return readFileSync(join(directory, 'nohup.out'), 'utf8').includes('reloaded');
    });
  });

  test('without nohup, a logout from bash ends a command whose output is redirected', async () => {
    const { job, pids } = newJob();
    const terminal = runInTerminal('bash --norc -i', { environment: { ...environment, HISTFILE: '/dev/null' } });
    await terminal.type(`${groveCommand} lock /nohup/redirected -- ${job} >/dev/null 2>&1 </dev/null &\n`, '[1]');
    const both = await pids();
    terminal.kill();
    await until('both have exited', WAIT_MS, () => !both.some(isRunning));
  });

  test('without nohup, a logout still ends the command', async () => {
    const { job, pids } = newJob();
    const terminal = runInTerminal(`${groveCommand} register /nohup/plain host:80 -- ${job}`, { environment });
    const both = await pids();
    terminal.kill();
    await until('both have exited', WAIT_MS, () => !both.some(isRunning));
  });
});

onLinux('signals that services use as commands', () => {
  test.each([
    { name: 'register', args: ['/signals/web', 'host:80'] },
    { name: 'lock', args: ['/signals/lock'] },
    { name: 'watch', args: ['/config'] },
  ])('grove $name forwards SIGWINCH, SIGTTIN and SIGTTOU, and keeps running', async ({ name, args }) => {
    const { job, pids } = newJob('for name in WINCH TTIN TTOU; do trap "echo got $name" $name; done');
    const grove = new BackgroundGrove(cluster, [name, ...args, '--', job]);
    const [, grovePid] = await pids();
    for (const signal of ['WINCH', 'TTIN', 'TTOU']) {
      process.kill(grovePid, `SIG${signal}`);
      await grove.shows('out', `got ${signal}`);
    }
    expect(isRunning(grovePid)).toBe(true);
    await grove.stop();
  });
});

(hasPidNamespaces ? describe : describe.skip)("as a container's first process (requires PID namespaces)", () => {
  async function startAsInit(args: string): Promise<{ pid: number; err: () => string }> {
    const command = ['--pid', '--fork', '--mount-proc', '--kill-child', 'sh', '-c', `exec ${groveCommand} ${args}`];
    const outer = spawn('unshare', command, { env: { ...process.env, ...environment } });
    let err = '';
    outer.stderr.on('data', (data) => (err += String(data)));
    started.push(outer.pid ?? 0);
    const { pid } = await until('grove has started', WAIT_MS, () => childrenOf(outer.pid ?? 0)[0]);
    return { pid, err: () => err };
  }

  test('health checks that time out leave no zombies', async () => {
    const { directory, job } = newJob();
    const check = `echo >> ${directory}/checks; sh -c "sleep 60 | cat; true"; true`;
    const { pid, err } = await startAsInit(
      `register /init/web host:80 --check '${check}' --check-timeout 0.2 --check-interval 0.1 -- ${job}`,
    );
    await until(
      'eight checks have started',
      WAIT_MS,
      () => existsSync(`${directory}/checks`) && readFileSync(`${directory}/checks`).length >= 8,
    );
    await until('no zombie remains', EFFECT_MS, () => childrenOf(pid).every(({ state }) => state !== 'Z'));
    expect(err()).toContain('no result within 0.2 s');
    expect(err()).not.toContain('registered as');
  });

  test('orphans that it cannot reap are reported once, with the remedy', async () => {
    const { job } = newJob('(sleep 0.1 &)');
    const { err } = await startAsInit(`register /init/orphans host:80 -- ${job}`);
    await until('the warning appears', WAIT_MS, () => err().includes('docker run --init'));
  });
});

test.each(['lock /a', 'elect /a', 'register /a host:80', 'watch /a'])(
  'grove %s names --timeout if the cluster is not up yet',
  async (line) => {
    const down = await GroveCluster.make({ name: 'not-started', replicas: 1 });
    const { code, err } = await new BackgroundGrove(down, ['--timeout', '0.5', ...line.split(' '), '--', 'true']).ended.finally(() =>
      down.close(),
    );
    expect(code).toBe(1);
    expect(err).toContain('To wait for a cluster that is still starting, pass a longer --timeout');
    expect(err).not.toContain('grove start');
  },
);
