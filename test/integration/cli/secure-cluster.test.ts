import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '@grove/cli';
import { describeProgram } from '@grove/cli/internal/program';
import { digestIdentity } from '@grove/typescript';
import type { Command } from 'commander';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove, type CommandResult } from '../../cluster/grove-command';
import { freePorts } from '../../cluster/ports';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';

const WAIT_MS = 30_000;
const hostOf = (id: number): string => `127.0.0.${id}`;
const directory = newDataDirectory('secure');
const file = (...names: string[]): string => join(directory, ...names);
const hostFile = (id: number, name: string, tls = 'tls'): string => file(tls, 'hosts', hostOf(id), name);
let cluster: GroveCluster;
let environment: Record<string, string>;

/** Runs a line as the administrator, who has only a password. Presses Ctrl-C once the output matches `stopAt`. */
async function admin(line: string, stopAt?: RegExp): Promise<CommandResult> {
  const result = { out: '', err: '' };
  let interrupt = (): void => undefined;
  const append = (stream: 'out' | 'err', text: string): void => {
    result[stream] += text;
    if (stopAt?.test(result.out + result.err) === true) interrupt();
  };
  const code = await run(line.replaceAll('DIR', directory).split(' '), environment, {
    out: (text) => append('out', Buffer.from(text).toString()),
    note: (text) => append('err', `${text}\n`),
    progress: () => undefined,
    isInteractive: false,
    readStdin: () => Promise.resolve(Buffer.from('[{"op":"create","path":"/app/multi"}]')),
    interrupted: new Promise((resolve) => (interrupt = resolve)),
  });
  return { code, ...result };
}

async function findings(): Promise<string[]> {
  const report = JSON.parse((await admin('check --json')).out) as { findings: { name: string; problem: string }[] };
  return report.findings.map(({ name, problem }) => `${name}: ${problem}`).filter((text) => !/^(disk-slow|processor-busy)/.test(text));
}

const untilFindings = (...expected: RegExp[]): Promise<unknown> =>
  until(`the findings are ${expected.join()}`, WAIT_MS, async () => {
    expect(await findings()).toEqual(expected.map((pattern) => expect.stringMatching(pattern) as unknown));
    return true;
  });

beforeAll(async () => {
  for (const tls of ['tls', 'other']) await grove(['unused:1'], 'tls', 'init', '--dir', file(tls), ...[1, 2, 3].map(hostOf));
  const settingsOf = (id: number): string[][] =>
    readFileSync(hostFile(id, 'grove.env'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => line.replace('/etc/grove/tls', hostFile(id, '')).split(/=(.*)/));
  cluster = await GroveCluster.start({
    name: 'secure-cluster',
    stableLeader: true,
    flags: superuser.flags,
    hostOf: (id) => ({ address: hostOf(id), launcher: [] }),
    envOf: (_dataDir, id) => ({ ...(Object.fromEntries(settingsOf(id)) as Record<string, string>), GROVE_LISTEN_HOST: hostOf(id) }),
  });
  const client = (name: string): string => file('tls', 'clients', 'admin', name);
  environment = { GROVE_ENDPOINTS: cluster.endpoints().join(','), GROVE_TLS_CA: client('ca.crt') };
  const { out } = await admin(`--tls-cert ${client('client.crt')} --tls-key ${client('client.key')} access init alice`);
  environment['GROVE_AUTH'] = `password:alice:${out.trim()}`;
}, 60_000);

afterAll(async () => {
  await cluster.close();
  rmSync(directory, { recursive: true });
});

test('a cluster with the files of `grove tls init` and a closed policy has no finding, and only its user can read its stores', async () => {
  await untilFindings();
  for (const store of ['log', 'snapshots']) expect(statSync(join(cluster.dataDirectory(1), store)).mode & 0o777).toBe(0o700);
});

test.each<[string, string[], RegExp, string[]]>([
  ['anonymous clients', ['anonymous on'], /^anonymous-allowed: .* open sessions/, ['close']],
  [
    'an open subtree',
    ['anonymous on', 'grant /a world:anyone write'],
    /^no-access-control: .* under \/a$/,
    ['close', 'revoke /a world:anyone'],
  ],
  ['a grant on / to all', ['grant / world:anyone all'], /^no-isolation: .* write under \//, ['close']],
  [
    'a grant that a later denial overrides',
    ['grant /a/b group:interns read', 'deny /a group:interns'],
    /^rule-ineffective: .*overrides it/,
    ['revoke /a/b group:interns', 'undeny /a group:interns'],
  ],
])('`grove check` names %s', async (_name, changes, finding, repairs) => {
  for (const line of changes) expect((await admin(`access ${line}`)).code).toBe(0);
  await untilFindings(finding);
  for (const line of repairs) await admin(`access ${line}`);
  await untilFindings();
});

test.each<[string, Record<string, string>, RegExp[]]>([
  [
    'a certificate of the client CA',
    { 'peer.crt': hostFile(1, 'server.crt'), 'peer.key': hostFile(1, 'server.key') },
    [/^certificate-unusable: .*key usage/],
  ],
  [
    'the files of another host',
    { 'peer.crt': hostFile(2, 'peer.crt'), 'peer.key': hostFile(2, 'peer.key') },
    [/^certificate-unusable: .*must have the name/],
  ],
  [
    'consistent files of other CAs',
    Object.fromEntries(['peer.crt', 'peer.key', 'peer-ca.crt'].map((name) => [name, hostFile(1, name, 'other')])),
    [/^peer-untrusted: .* replica 2/, /^peer-untrusted: .* replica 3/, /^peer-untrusted: .* replica 1/],
  ],
  [
    "the peers' CA as the clients' CA",
    { 'client-ca.crt': hostFile(1, 'peer-ca.crt') },
    [/^certificate-unusable: .*each client could act as a replica/],
  ],
])(
  '`grove check` names %s on a running replica',
  async (_name, replacements, expected) => {
    const originals = Object.keys(replacements).map((name) => [hostFile(1, name), readFileSync(hostFile(1, name))] as const);
    for (const [name, source] of Object.entries(replacements)) copyFileSync(source, hostFile(1, name));
    await untilFindings(...expected);
    for (const [path, content] of originals) writeFileSync(path, content);
    await untilFindings();
  },
  90_000,
);

test('a credential file is refused if every user can read it', async () => {
  // Every user can enter /tmp, unlike some clones.
  const authFile = `/tmp/grove-auth-${process.pid}`;
  writeFileSync(authFile, 'digest:someone:secret');
  const replaced = jest.replaceProperty(process, 'env', { ...process.env, KUBERNETES_SERVICE_HOST: undefined });
  const withMode = (mode: number): Promise<CommandResult> => {
    chmodSync(authFile, mode);
    return admin(`whoami --auth-file ${authFile}`);
  };
  const results = [await withMode(0o644), await withMode(0o444), await withMode(0o600)];
  replaced.restore();
  rmSync(authFile);
  expect(results).toMatchObject([{ code: 2, err: expect.stringContaining('chmod o-r') as unknown }, { code: 2 }, { code: 0 }]);
});

const canMount = spawnSync('unshare', ['-rm', 'true']).status === 0;
(canMount ? test : test.skip)(
  'a credential file on a read-only mount is accepted with the mode 444 (needs unshare)',
  () => {
    const authFile = `/tmp/grove-mounted-auth-${process.pid}`;
    writeFileSync(authFile, 'digest:someone:secret');
    const command = [process.execPath, join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs'), 'whoami', '--auth-file', authFile];
    const codes = [0o444, 0o644].map((mode) => {
      chmodSync(authFile, mode);
      const env = { PATH: process.env['PATH'], ...environment };
      return spawnSync('unshare', ['-rm', 'sh', '-c', 'mount --bind -o ro "$0" "$0" && exec "$@"', authFile, ...command], { env }).status;
    });
    rmSync(authFile);
    expect(codes).toEqual([0, 2]);
  },
  30_000,
);

test('the replicas load renewed certificates', async () => {
  expect((await admin('tls renew --dir DIR/tls --days 700')).code).toBe(0);
  await until('the certificates are reloaded', WAIT_MS, async () =>
    /client certificate ok.*\(699 days\)\n.*peer certificate ok.*\(699 days\)/.test(
      await (await fetch(cluster.httpUrl(2, '/readyz?verbose'))).text(),
    ),
  );
  await untilFindings();
}, 60_000);

test('a wrong superuser password is delayed and audited, even with a valid login', async () => {
  const startMs = performance.now();
  expect((await admin('--auth digest:super:guess whoami')).out).toContain('alice');
  expect(performance.now() - startMs).toBeGreaterThan(250);
  await until('the audit log has the attempt', WAIT_MS, () =>
    readFileSync(join(cluster.dataDirectory(1), 'audit.log'), 'utf8').includes('"operation":"login digest:super","result":"AUTHFAILED"'),
  );
});

test('rules that cannot work are refused, however they are written', async () => {
  const { out } = await admin('access show --json');
  const withRule = (rule: object): string => JSON.stringify({ ...(JSON.parse(out) as object), rules: [rule] });
  writeFileSync(file('mistake.json'), withRule({ path: '/keys', who: 'group:interns-*', deny: ['read'] }));
  writeFileSync(file('orphan.json'), withRule({ path: '/teams/a', who: 'group:a', allow: ['create'] }));
  writeFileSync(file('users.json'), JSON.stringify({ ...(JSON.parse(out) as object), users: [{ name: 'nobody' }] }));
  writeFileSync(file('policy.json'), out);
  for (const [line, code, text] of [
    ['access apply DIR/mistake.json', 1, 'group:interns-* matches only'],
    ['access deny /keys/* user:alice', 1, 'a rule for /keys covers'],
    ['access deny /keys x509:CN=intern-*', 2, 'no wildcards'],
    ['access apply DIR/users.json', 1, 'nothing was changed: nobody'],
    ['access role add team group:*', 1, 'no wildcards'],
    ['access init bob', 1, 'already exists'],
  ] as const)
    expect(await admin(line)).toEqual({ code, out: '', err: expect.stringContaining(text) as unknown });
  expect((await admin('access show --json')).out).toBe(out);
  expect(await admin('access apply DIR/orphan.json')).toEqual({ code: 0, out: '', err: '' });
  expect(await admin('access apply DIR/policy.json')).toEqual({ code: 0, out: '', err: '' });
});

test('a denial can precede its znode, and only `access undeny` lifts it', async () => {
  const succeed = async (...lines: string[]): Promise<void> => {
    for (const line of lines) expect({ line, ...(await admin(line)) }).toMatchObject({ line, code: 0 });
  };
  const intern = ['--tls-ca', environment['GROVE_TLS_CA'] ?? '', '--auth', 'digest:intern:secret'];
  const who = `digest:${digestIdentity('intern', 'secret').id}`;
  const read = async (): Promise<string> => {
    const { out, err } = await grove(cluster.endpoints(), ...intern, 'get', '/vault/a/keys');
    return /NOAUTH/.exec(err)?.[0] ?? out;
  };
  await succeed(`access grant /vault/a ${who} all`, `access deny /vault/a/keys ${who}`, 'create -p /vault/a/keys secret');
  expect(await admin(`access revoke /vault/a/keys ${who}`)).toMatchObject({ code: 1, err: expect.stringContaining('undeny') as unknown });
  expect(await read()).toBe('NOAUTH');
  await succeed(`access undeny /vault/a/keys ${who}`);
  expect(await read()).toBe('secret');

  await succeed(`access grant /vault/a/keys ${who} write`, `access deny /vault/a/keys ${who} read`, `access revoke /vault/a/keys ${who}`);
  expect(await read()).toBe('NOAUTH');
  await succeed(`access undeny /vault/a/keys ${who}`);

  for (const removal of [`access role remove interns ${who}`, 'access role remove interns']) {
    await succeed(`access role add interns ${who}`, 'access deny /vault/a/keys role:interns read');
    const { code, err } = await admin(removal);
    expect([code, await read()]).toEqual([0, 'NOAUTH']);
    await succeed(/`grove (.*)`/.exec(err)?.[1]?.replaceAll("'", '') ?? '');
    expect(await read()).toBe('secret');
  }
  await succeed(`access revoke /vault/a ${who}`, 'rm -r /vault');
}, 60_000);

test('concurrent `quota set` commands each change only their own limit', async () => {
  await admin('create /limited');
  await Promise.all(['-N 40', '-n 30', '-B 20', '-b 10'].map((limit) => admin(`quota set /limited ${limit}`)));
  const { out } = await admin('quota set /limited -n none --json');
  expect(JSON.parse(out)).toMatchObject({ quota: { countHard: 40, countSoft: -1, bytesHard: 20, bytesSoft: 10 } });
  expect((await admin('quota set /limited -N none -B none -b none')).err).toContain('grove quota remove');
  await admin('quota remove /limited');
}, 30_000);

describe('every command, on a closed cluster with TLS', () => {
  /** The lines run in order. Each has what its output must match, and `true` if the command runs until it is interrupted. */
  const lines: readonly (readonly [line: string, output?: RegExp, isEndless?: true])[] = [
    ['create -p /app/a one'],
    ['put /app/b two'],
    ['set /app/a three'],
    ['multi -'],
    ['ls /app', /multi/],
    ['tree /app', /multi/],
    ['get /app/a', /three/],
    ['stat /app/a', /mzxid/],
    ['exists /app/a'],
    ['count /app', /3/],
    ['ephemerals'],
    ['sync'],
    ['complete -- get /app/m', /multi/],
    ['cp -r /app /copy'],
    ['mv /copy /moved'],
    ['log /app/a', /three|setData|changed/],
    ['diff /app --from 3', /multi/],
    ['watch /app/a -n 1 -- true'],
    ['backup save DIR/backup'],
    ['rm -r /moved'],
    ['backup restore DIR/backup /moved'],
    ['restore /app --at ZXID --to /past'],
    ['export /app DIR/exported'],
    ['import DIR/exported /imported'],
    ['lock /app/lock -- true'],
    ['elect /app/leader -- true'],
    ['register /app/service data -- true'],
    ['holders /app/lock'],
    ['queue put /queue x'],
    ['queue show /queue'],
    ['queue dead list /queue'],
    ['queue dead retry /queue --all'],
    ['queue dead delete /queue --all --yes'],
    ['history status', /(recording[^]*){3}/],
    ['history purge --yes', /on 3 of 3 replicas/],
    ['acl set /app/a world:anyone:cdrwa'],
    ['acl get /app/a', /anyone/],
    ['quota set /app -n 100'],
    ['quota list', /100/],
    ['quota remove /app'],
    ['whoami', /alice/],
    ['status', /(follower[^]*){2}/],
    ['check', /3 of 3/],
    ['sessions'],
    ['top'],
    ['version'],
    ['console --port 0', /http:/, true],
    ['leader'],
    ['leader transfer 1'],
    ['init', /already exists/],
    ['member list', /voter/],
    ['member demote 3'],
    ['member promote 3'],
    ['member add 4=127.0.0.4:PORT/127.0.0.5:PORT'],
    ['member move 4=127.0.0.6:PORT/127.0.0.7:PORT'],
    ['member remove 4'],
    ['member raise'],
    [`access team add billing --dir ${file('tls')}`, /GROVE_TLS_KEY/],
    ['access user add bob'],
    ['access user password bob'],
    ['access role add team user:bob'],
    ['access grant /app role:team all'],
    ['access deny /app/a role:team'],
    ['access undeny /app/a role:team'],
    ['access revoke /app role:team'],
    ['session close --user bob'],
    ['access role remove team'],
    ['access user remove bob'],
    ['access anonymous off'],
    ['access close'],
    ['access show', /rejected/],
    ['access apply DIR/policy.json'],
    ['access remove --force'],
    ['access init group:platform --auth digest:super:secret'],
    ['access init carol --auth digest:super:secret'],
    ['access show --auth digest:super:secret', /rejected[^]*admin +group:platform\nadmin +user:carol/],
  ];
  /** These use no cluster, or in the case of `shell` only the commands above. A migration needs a new cluster, which has no policy. */
  const EXEMPT = /^(start|shell|completion|tls .*|migrate .*|backup (list|inspect|verify|export|drill))$/;

  test('has a line in this test', () => {
    const namesOf = (command: Command): string[] =>
      command.commands.flatMap((each) =>
        each.commands.length === 0 ? each.name() : namesOf(each).map((name) => `${each.name()} ${name}`),
      );
    const untested = namesOf(describeProgram()).filter((name) => !lines.some(([line]) => `${line} `.startsWith(`${name} `)));
    expect(untested.filter((name) => !EXEMPT.test(name))).toEqual([]);
  });

  test.each(lines.map(([line, output = /^/, isEndless]) => ({ line, output, isEndless })))(
    '$line',
    async ({ line, output, isEndless }) => {
      // After the policy is removed, its user cannot log in.
      if (line.startsWith('access init')) delete environment['GROVE_AUTH'];
      const [[port], { appliedIndex }] = [await freePorts(1), await cluster.status(1)];
      const { code, out, err } = await admin(
        line.replaceAll('PORT', String(port)).replace('ZXID', String(appliedIndex)),
        isEndless && output,
      );
      expect(`${code} ${err}`).toMatch(/^0 (?![^]*(NOAUTH|AUTHFAILED|anonymous access))/);
      expect(out).toMatch(output);
    },
    60_000,
  );
});
