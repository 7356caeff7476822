import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startReplica } from '@grove/local-cluster';
import { grove } from '../../cluster/grove-command';
import { repositoryRoot } from '../../cluster/repository';
import { groveCommand, keys, runInTerminal } from '../../cluster/terminal-command';
import type { TerminalCommand } from '../../cluster/terminal-command';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');

test('the shell runs lines in order, keeps a history file that only its user can read, and completes paths', async () => {
  const replica = await startReplica();
  const home = mkdtempSync(join(tmpdir(), 'grove-shell-'));
  try {
    const child = spawn(process.execPath, [GROVE, '--json', '--endpoints', replica.endpoints.join(','), 'shell'], {
      env: { ...process.env, HOME: home },
    });
    let runInShell = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (runInShell += String(data)));
    child.stdin.end(`create /app 'two words'\nget /none\nset /app 'open\nget /app\n`);
    const code = await new Promise((resolve) => child.once('close', resolve));
    expect(runInShell).toMatch(/"path": "\/app"[^]*NONODE: \/none[^]*unterminated quote[^]*"data": "two words"/);
    expect(code).toBe(0);
    const history = join(home, '.grove_history');
    expect(readFileSync(history, 'utf8')).toBe(`create /app 'two words'\nget /none\nget /app\n`);
    expect(statSync(history).mode & 0o777).toBe(0o600);
    expect(await grove(replica.endpoints, 'complete', '--', 'get', '/ap')).toEqual({ code: 0, out: '/app\n', err: '' });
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
    await first.type('', 'grove> ');
    await first.type(`create '/two words' x${keys.enter}`, /\n\/two words\r\n[^]*grove> $/);
    await first.type(`get /tw${keys.tab}`, String.raw`/two\ words`);
    await first.type(keys.enter, /\nx\r\n[^]*grove> $/);
    await first.type(`get '/tw${keys.tab}`, `'/two words`);
    // Ctrl-C discards the line even if the cursor is in the middle of it.
    await first.type(keys.left + keys.ctrlC, /grove> $/);
    await first.type(`watch -r /${keys.enter}`, 'watching; press Ctrl-C to stop');
    expect((await grove(replica.endpoints, 'create', '/seen')).code).toBe(0);
    await first.type('', /\d\d:\d\d:\d\d\.\d{3}.*created.*\/seen/);
    await first.type(keys.ctrlC, /grove> $/);
    await first.type(keys.ctrlD, '\n');
    expect(await first.ended).toBe(0);

    const second = begin(40);
    await second.type('', 'grove> ');
    await second.type(keys.up, 'watch -r /');
    await second.type(keys.up + keys.up, 'create');
    await second.type(keys.ctrlC, /grove> $/);
    await replica.stop();
    await second.type(`get /seen${keys.enter}`, /grove> $/);
    expect(second.screen()).toContain('CONNECTIONLOSS');
    await second.type(`exit${keys.enter}`, '');
    expect(await second.ended).toBe(1);
  } finally {
    for (const command of begun) command.kill();
    await replica.stop();
    rmSync(home, { recursive: true, force: true });
  }
}, 90_000);

describe('completion in bash and fish', () => {
  let replica: Awaited<ReturnType<typeof startReplica>>;
  beforeAll(async () => {
    replica = await startReplica();
    for (const path of ['/two words', '/a:b', '/a:b/c=d']) await grove(replica.endpoints, 'create', path);
  }, 60_000);
  afterAll(() => replica.stop());

  const runInShell = (shell: string, script: string): string =>
    execFileSync(shell, ['-c', script], { encoding: 'utf8', env: { ...process.env, GROVE_ENDPOINTS: replica.endpoints.join(',') } });

  test.each([
    ['grove mem', 'member '],
    ['grove get /t', String.raw`/two\ words`],
    [`grove get '/t`, '/two words'],
    // Bash treats a colon as a word separator, so the completion contains only the text after the colon.
    ['grove get /a:b/', 'b/c=d'],
  ])('bash: %s', (line, found) => {
    const script = `grove() { ${groveCommand} "$@"; }; eval "$(grove completion bash)"; COMP_LINE=$LINE; COMP_POINT=\${#LINE}; _grove grove; printf '%s\\n' "\${COMPREPLY[@]}"`;
    expect(runInShell('bash', `LINE=${JSON.stringify(line)}; ${script}`)).toBe(`${found}\n`);
  });

  const hasFish = spawnSync('fish', ['--version']).status === 0;
  (hasFish ? test : test.skip)('fish', () => {
    const script = `function grove; ${groveCommand} $argv; end; grove completion fish | source`;
    expect(runInShell('fish', `${script}; complete -C 'grove get /t'; complete -C 'grove mem'`)).toBe('/two words\nmember\n');
  });
});
