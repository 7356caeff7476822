import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { startReplica } from '@grove/local-cluster';
import { groveProcess } from '../../cluster/grove-command';
import { NO_SESSION_EXPIRY } from '../../cluster/no-session-expiry';
import { repositoryRoot } from '../../cluster/repository';
import { groveCommand, keys, runInTerminal, type TerminalCommand } from '../../cluster/terminal-command';
import { until } from '../../cluster/until';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const WAIT_MS = 30_000;

test('the shell runs lines in order, keeps a history file that only its user can read, and completes paths', async () => {
  const replica = await startReplica();
  const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
  try {
    // Both streams share one pipe, because a reader of two pipes cannot tell which was written first.
    const child = spawn('sh', ['-c', `${groveCommand} --json shell --keep-going 2>&1`], {
      env: { ...process.env, HOME: home, GROVE_ENDPOINTS: replica.endpoints.join(',') },
    });
    let runInShell = '';
    child.stdout.on('data', (data) => (runInShell += String(data)));
    child.stdin.end(`create /app 'two words'\nget /none\nset /app 'open\nget /app\n`);
    const code = await new Promise((resolve) => child.once('close', resolve));
    expect(runInShell).toMatch(/"path": "\/app"[^]*NONODE: \/none[^]*unterminated quote[^]*"data": "two words"/);
    expect(code).toBe(1);
    const history = join(home, '.grove_history');
    expect(readFileSync(history, 'utf8')).toBe(`create /app 'two words'\nget /none\nget /app\n`);
    expect(statSync(history).mode & 0o777).toBe(0o600);
    expect(await groveProcess(replica.endpoints, 'complete', '--', 'get', '/ap')).toEqual({ code: 0, out: '/app\n', err: '' });
  } finally {
    await replica.stop();
    rmSync(home, { recursive: true, force: true });
  }
}, 60_000);

test('the interactive shell handles history across restarts, completion, Ctrl-C, Ctrl-D and a cluster outage', async () => {
  const replica = await startReplica();
  const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
  const environment = { HOME: home, GROVE_ENDPOINTS: replica.endpoints.join(',') };
  const begun: TerminalCommand[] = [];
  const begin = (columns: number): TerminalCommand => {
    const command = runInTerminal(`${groveCommand} --timeout 3 shell`, { environment, columns });
    begun.push(command);
    return command;
  };
  try {
    const first = begin(120);
    await first.type('', 'grove:/> ');
    await first.type(`create '/two words' x${keys.enter}`, /\n\/two words\r\n[^]*grove:\/> $/);
    await first.type(`get /tw${keys.tab}`, String.raw`/two\ words`);
    await first.type(keys.enter, /\nx\r\n[^]*grove:\/> $/);
    await first.type(`get '/tw${keys.tab}`, `'/two words`);
    // Ctrl-C discards the line even if the cursor is in the middle of it.
    await first.type(keys.left + keys.ctrlC, /grove:\/> $/);
    await first.type(`watch -r /${keys.enter}`, 'watching; press Ctrl-C to stop');
    expect((await groveProcess(replica.endpoints, 'create', '/seen')).code).toBe(0);
    await first.type('', /\d\d:\d\d:\d\d\.\d{3}.*created.*\/seen/);
    await first.type(keys.ctrlC, /grove:\/> $/);
    await first.type(keys.ctrlD, '\n');
    expect(await first.ended).toBe(0);

    const second = begin(40);
    await second.type('', 'grove:/> ');
    await second.type(keys.up, 'watch -r /');
    await second.type(keys.up + keys.up, 'create');
    await second.type(keys.ctrlC, /grove:\/> $/);
    await replica.stop();
    await second.type(`get /seen${keys.enter}`, /grove:\/> $/);
    expect(second.screen()).toContain('CONNECTIONLOSS');
    await second.type(`exit${keys.enter}`, '');
    expect(await second.ended).toBe(1);
  } finally {
    for (const command of begun) command.kill();
    await replica.stop();
    rmSync(home, { recursive: true, force: true });
  }
}, 90_000);

describe('with a shared replica', () => {
  let replica: Awaited<ReturnType<typeof startReplica>>;
  beforeAll(async () => {
    replica = await startReplica({ settings: NO_SESSION_EXPIRY });
    for (const path of ['/two words', '/a:b', '/a:b/c=d']) await groveProcess(replica.endpoints, 'create', path);
  }, 60_000);
  afterAll(() => replica.stop());

  test('relative paths apply to znodes but not to files, and a failed cd ends a script', () => {
    const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
    writeFileSync(join(home, 'file'), 'from a file');
    const script = [
      'put /dir/a/x 1',
      'cd dir/a/',
      'put y --file file',
      'mv y ..',
      'create -s ./',
      'cd ..',
      'pwd',
      'ls',
      "rm -r ''",
      'cd -',
    ];
    const { status, stdout, stderr } = spawnSync(process.execPath, [GROVE, 'shell', '--keep-going'], {
      cwd: home,
      env: { ...process.env, HOME: home, GROVE_ENDPOINTS: replica.endpoints.join(',') },
      input: [...script, 'get ../y', 'cd none', 'pwd'].join('\n'),
      encoding: 'utf8',
    });
    rmSync(home, { recursive: true });
    expect([status, stdout]).toEqual([2, '/dir/a/0000000002\n/dir\na\ny\n/dir/a\nfrom a file']);
    expect(stderr).toMatch(/invalid path ""[^]*NONODE: \/dir\/a\/none[^]*stopped at line 12/);
  }, 60_000);

  test.each([
    ['utf16le', 0, '#fffé', /^$/],
    ['latin1', 2, '', /save it as UTF-8/],
  ] as const)(
    'a script in %s with comments and CRLF exits with %i',
    (encoding, code, output, message) => {
      const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
      const script = ["# Zoé's color", 'put /color \\', '  #fff # white', 'get /color', 'put /color é', 'get /color', '# end'];
      const { status, stdout, stderr } = spawnSync(process.execPath, [GROVE, 'shell'], {
        env: { ...process.env, HOME: home, GROVE_ENDPOINTS: replica.endpoints.join(',') },
        input: Buffer.from((encoding === 'utf16le' ? '\ufeff' : '') + script.join('\r\n'), encoding),
      });
      rmSync(home, { recursive: true });
      expect([status, String(stdout)]).toEqual([code, output]);
      expect(String(stderr)).toMatch(message);
    },
    60_000,
  );

  function runScript(script: string | Buffer): { status: number | null; stdout: string; stderr: string } {
    const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
    writeFileSync(join(home, 'script'), script);
    const env = { ...process.env, HOME: home, GROVE_ENDPOINTS: replica.endpoints.join(',') };
    const result = spawnSync('sh', ['-c', `${groveCommand} shell < script`], { cwd: home, env, encoding: 'utf8' });
    rmSync(home, { recursive: true });
    return result;
  }

  test.each([
    ['create /archive/config copy', 1, 'NONODE'],
    ['set /kept', 2, 'specify the data once'],
    ['set /kept # note', 2, '# could begin'],
    [String.raw`set /kept \\host`, 2, 'single quotes'],
    ['create /brief x --ttl 30', 2, 'with a unit'],
    ['exit 1', 2, 'takes no arguments'],
  ])(
    'a script stops at the line %s',
    async (line, code, message) => {
      const { status, stderr } = runScript(`put /kept keep\n${line}\nrm /kept\n`);
      expect([status, stderr]).toEqual([code, expect.stringMatching(new RegExp(`${message}[^]*stopped at line 2`))]);
      await using client = await connect({ endpoints: replica.endpoints });
      expect((await client.getData('/kept')).text).toBe('keep');
    },
    60_000,
  );

  test('a long file with a Latin-1 character at its end runs no command', () => {
    const script = Buffer.from(`pwd\n#${'-'.repeat(200_000)}\nput /color é\n`, 'latin1');
    expect(runScript(script)).toMatchObject({ status: 2, stdout: '', stderr: expect.stringContaining('save it as UTF-8') as string });
  }, 60_000);

  test("a backslash and create -t have zkCli's meaning", () => {
    const { status, stdout } = runScript('create -t 600000 /login CORP\\bob\nget -s /login\n');
    expect([status, stdout]).toEqual([0, expect.stringMatching(/\nCORP\\bob\n[^]*ttlMs +600000\n/)]);
  }, 60_000);

  test.each(['SIGTERM', 'the loss of its session'])(
    'a script that waits for its next line fails after %s',
    async (cause) => {
      const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
      const child = spawn(process.execPath, [GROVE, '--endpoints', replica.endpoints.join(','), 'shell'], {
        env: { ...process.env, HOME: home },
      });
      const closed = new Promise((resolve) => child.once('close', resolve));
      let output = '';
      for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += String(data)));
      await using client = await connect({ endpoints: replica.endpoints });
      child.stdin.write('create -e /guard\n');
      await until('the znode exists', WAIT_MS, () => output.includes('/guard'));
      if (cause === 'SIGTERM') child.kill();
      else {
        await groveProcess(replica.endpoints, 'session', 'close', '--force', String((await client.exists('/guard'))?.ownerSessionId));
        await until('the loss is reported', WAIT_MS, () => output.includes('are lost'));
        child.stdin.end('create /unguarded\n');
      }
      expect([await closed, await client.exists('/unguarded')]).toEqual([cause === 'SIGTERM' ? 130 : 1, null]);
      rmSync(home, { recursive: true });
    },
    60_000,
  );

  test("the shell accepts zkCli's command names, also under a chroot", () => {
    const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
    const env = { ...process.env, HOME: home, GROVE_ENDPOINTS: replica.endpoints.join(',') };
    spawnSync(process.execPath, [GROVE, 'create', '-p', '/zkcli/a/b/c'], { env });
    const lines = ['setAcl /a/b/c world:anyone:r', 'getAcl /a/b/c', 'delete /a/b/c', 'getAllChildrenNumber /', 'getEphemerals'];
    const input = [...lines, 'deleteall /a', 'exists /a'].join('\n');
    const { stdout, stderr } = spawnSync(process.execPath, [GROVE, '--chroot', '/zkcli', 'shell'], { env, input, encoding: 'utf8' });
    rmSync(home, { recursive: true });
    expect([stdout, stderr]).toEqual(['world:anyone:r\n2\nfalse\n', 'grove: the script stopped at line 7\n']);
  }, 60_000);

  test('a path that ends with . or .. is never deleted or moved', () => {
    const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
    const refused = ['rm -r .', 'rm -rf x ..', 'rm -r none/..', 'rm -r ./', 'deleteall /dots/a/..//', 'delete x/.', 'mv . /elsewhere'];
    const { stdout, stderr } = spawnSync(process.execPath, [GROVE, 'shell', '--keep-going'], {
      env: { ...process.env, HOME: home, GROVE_ENDPOINTS: replica.endpoints.join(',') },
      input: ['put /dots/a/x 1', 'cd /dots/a', 'put ... 1', ...refused, 'rm ../a/...', 'ls'].join('\n'),
      encoding: 'utf8',
    });
    rmSync(home, { recursive: true });
    expect([stdout, stderr.match(/refusing to delete or move/g)?.length]).toEqual(['x\n', refused.length]);
  }, 60_000);

  test.each(['exit', 'hangup'])(
    'ephemeral znodes last until %s, and the shell reports their loss',
    async (ending) => {
      const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
      const client = await connect({ endpoints: replica.endpoints });
      await client.create(`/${ending}/child`, '', { parents: true });
      const shell = runInTerminal(`${groveCommand} shell`, { environment: { HOME: home, GROVE_ENDPOINTS: replica.endpoints.join(',') } });
      const path = `/${ending}/child/mine`;
      try {
        await shell.type('', 'grove:/> ');
        await shell.type(`cd ${ending}${keys.enter}`, `grove:/${ending}> `);
        await shell.type(`cd ch${keys.tab}`, 'child');
        await shell.type(keys.enter, `grove:/${ending}/child> `);
        await shell.type(`create -e mine${keys.enter}`, /mine\r\n[^]*child> $/);
        await shell.type(keys.ctrlC, /child> $/);
        const owner = (await client.exists(path))?.ownerSessionId;
        expect(await groveProcess(replica.endpoints, 'session', 'close', '--force', String(owner))).toMatchObject({ code: 0 });
        await shell.type('', /ephemeral znodes are lost[^]*child> $/);
        await shell.type(`create -e mine${keys.enter}`, /\/mine\r\n[^]*child> $/);
        expect(await client.exists(path)).not.toBeNull();
        if (ending === 'hangup') shell.kill();
        else await shell.type(`exit${keys.enter}`, '');
        await shell.ended;
        // The session cannot expire, so the shell must have closed it.
        await until('the znode is deleted', WAIT_MS, async () => (await client.exists(path)) === null);
      } finally {
        shell.kill();
        await client.close();
        rmSync(home, { recursive: true, force: true });
      }
    },
    60_000,
  );

  const runInShell = (shell: string, script: string): string =>
    execFileSync(shell, ['-c', script], { encoding: 'utf8', env: { ...process.env, GROVE_ENDPOINTS: replica.endpoints.join(',') } });

  test.each([
    ['grove mem', 'member '],
    ['grove get /t', String.raw`/two\ words`],
    [`grove get '/t`, '/two words'],
    // Bash treats a colon as a word separator, so the completion contains only the text after the colon.
    ['grove get /a:b/', 'b/c=d'],
  ])('completion in bash: %s', (line, found) => {
    const script = `grove() { ${groveCommand} "$@"; }; eval "$(grove completion bash)"; COMP_LINE=$LINE; COMP_POINT=\${#LINE}; _grove grove; printf '%s\\n' "\${COMPREPLY[@]}"`;
    expect(runInShell('bash', `LINE=${JSON.stringify(line)}; ${script}`)).toBe(`${found}\n`);
  });

  const hasFish = spawnSync('fish', ['--version']).status === 0;
  (hasFish ? test : test.skip)('completion in fish (needs fish)', () => {
    const script = `function grove; ${groveCommand} $argv; end; grove completion fish | source`;
    expect(runInShell('fish', `${script}; complete -C 'grove get /t'; complete -C 'grove mem'`)).toBe('/two words\nmember\n');
  });
});
