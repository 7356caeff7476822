import { mkdirSync, renameSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { Right, connect, digestIdentity, type Acl, type GroveClient } from '@grove/typescript';
import { run } from '@grove/cli/internal/program';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';

const PARTS_MAX = 40;
const flags = { ...superuser.flags, 'multi-max-parts': PARTS_MAX };
const WITHOUT_ADMIN: readonly Acl[] = [
  { rights: Right.read | Right.write | Right.create | Right.delete, identity: { scheme: 'world', id: 'anyone' } },
];
const BOB_ONLY: readonly Acl[] = [{ rights: Right.read | Right.admin, identity: digestIdentity('bob', 'secret') }];

let cluster: GroveCluster;
let client: GroveClient;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'subtree-commands', replicas: 1, flags });
  client = await connect({ endpoints: cluster.endpoints() });
}, 60_000);
afterAll(async () => {
  await client.close();
  await cluster.close();
});

interface Output {
  out: string;
  err: string;
}

interface RunOptions {
  readonly interrupted?: Promise<void>;
  /** Receives the output while the command runs. */
  readonly output?: Output;
}

async function grove(line: string, options: RunOptions = {}): Promise<Output & { readonly code: number }> {
  const { interrupted = new Promise<void>(() => undefined), output = { out: '', err: '' } } = options;
  const code = await run(
    line.split(' '),
    { GROVE_ENDPOINTS: cluster.endpoint(1) },
    {
      out: (text) => (output.out += typeof text === 'string' ? text : Buffer.from(text).toString()),
      note: (text) => (output.err += `${text}\n`),
      progress: () => undefined,
      isInteractive: false,
      readStdin: () => Promise.resolve(Buffer.from('piped')),
      interrupted,
    },
  );
  return { code, ...output };
}

const failure = (code: number, text: string): object => ({ code, err: expect.stringContaining(text) as string });

async function createChildren(parent: string, count: number): Promise<void> {
  await client.create(parent, 'parent', { parents: true });
  await Promise.all(Array.from({ length: count }, (_, n) => client.create(`${parent}/n${n}`, `${n}`)));
}

/** Returns everything that a copy must preserve. */
async function contents(path: string): Promise<unknown> {
  const [{ data, noData, stat }, { acl }, { children }] = await Promise.all([
    client.getData(path),
    client.getAcl(path),
    client.getChildren(path),
  ]);
  const below = await Promise.all(children.toSorted().map(async (name) => [name, await contents(`${path}/${name}`)]));
  return { data: Buffer.from(data).toString('hex'), noData, kind: stat.kind, ttlMs: stat.ttlMs, acl, below };
}

test('put creates parents, replaces data, and requires the data exactly once', async () => {
  expect(JSON.parse((await grove('put /put/a/b one --json')).out)).toMatchObject({ path: '/put/a/b', created: true });
  expect(JSON.parse((await grove('put /put/a/b - --json')).out)).toMatchObject({ created: false });
  for (const line of ['put /put/a/b', 'put /put/a/b x --file y'])
    expect(await grove(line)).toMatchObject(failure(2, 'specify the data once'));
  expect((await grove('get /put/a/b')).out).toBe('piped');
});

test('rm continues after a path that fails, and checks all paths before the first delete', async () => {
  await createChildren('/rm', 2);
  for (const path of ['/', '/zookeeper', '/zookeeper/quota/a']) expect(await grove(`rm -rf /rm ${path}`)).toMatchObject({ code: 2 });
  expect(await grove('rm /rm /rm/n0')).toMatchObject(failure(1, 'grove rm -r'));
  expect(await grove('rm /rm/n0')).toMatchObject(failure(1, 'NONODE'));
  expect(JSON.parse((await grove('rm -Rf /rm/n0 /rm --json')).out)).toEqual([
    { path: '/rm/n0', deleted: 0 },
    { path: '/rm', deleted: 2 },
  ]);
});

test.each([
  ['in one multi', 1, true],
  ['in batches', 1_100, false],
])(
  'cp and mv %s preserve data, ACLs, kinds and sequence numbers',
  async (_, count, atomic) => {
    const root = `/kept${count}`;
    await createChildren(`${root}/a/many`, count);
    await client.create(`${root}/a/null`, null, { acl: WITHOUT_ADMIN });
    await client.create(`${root}/a/ttl`, Uint8Array.of(0, 255), { ttlMs: 3_600_000 });
    await client.create(`${root}/a/queue`, '', { container: true });
    for (let n = 0; n < 3; n++) await client.create(`${root}/a/queue/item-`, '', { sequential: true });
    await client.delete(`${root}/a/queue/item-0000000000`);
    await client.create(`${root}/a/drained`, '');
    for (let n = 0; n < 25; n++) await client.delete((await client.create(`${root}/a/drained/item-`, '', { sequential: true })).path);
    const expected = await contents(`${root}/a`);
    await client.create(`${root}/a/ephemeral`, '', { ephemeral: true });

    expect(await grove(`mv ${root}/a ${root}/b`)).toMatchObject(failure(1, 'is ephemeral'));
    expect(JSON.parse((await grove(`cp -r ${root}/a ${root}/b --json`)).out)).toMatchObject({ atomic, skippedEphemerals: 1 });
    expect(JSON.parse((await grove(`mv -p ${root}/b ${root}/new/ --json`)).out)).toMatchObject({ atomic, destination: `${root}/new/b` });
    expect(await contents(`${root}/new/b`)).toEqual(expected);
    expect(await client.exists(`${root}/b`)).toBeNull();
    expect((await client.create(`${root}/new/b/queue/item-`, '', { sequential: true })).path).toMatch(/item-0000000003$/);
    expect((await client.create(`${root}/new/b/drained/item-`, '', { sequential: true })).path).toMatch(/item-0000000025$/);
  },
  60_000,
);

test('cp and mv refuse anything that could lose or expose data, and change nothing', async () => {
  await createChildren('/no/a', 1);
  await client.create('/no/b', 'old');
  await client.create('/no/ttl', '', { ttlMs: 3_600_000 });
  await client.create('/no/acl', '', { acl: WITHOUT_ADMIN });
  await client.create('/no/masked', '', { acl: [...WITHOUT_ADMIN, ...BOB_ONLY] });
  await createChildren('/private', 0);
  await client.create('/private/bob', '', { acl: BOB_ONLY });
  const before = await contents('/no');
  for (const [line, code, text] of [
    ['cp /no/a /no/c', 1, 'use -r'],
    ['mv /no/a /no/b', 1, 'use --force'],
    ['mv -f /no/a /no/a', 2, 'into itself'],
    ['cp -r /no/a /no/a/copy', 2, 'into itself'],
    ['mv -f /no/a/n0 /no/a', 2, 'contains'],
    ['mv /no/a /zookeeper/a', 2, 'reserved'],
    ['mv /no/a /no/x/y', 1, '--parents'],
    ['mv -f /no/b /no/ttl', 1, 'different kind'],
    ['mv -f /no/acl /no/b', 1, 'different ACL'],
    ['cp /no/masked /no/c', 1, 'masked'],
    ['mv /private /no/c', 1, 'NOAUTH: /private/bob'],
  ] as const) {
    expect({ line, ...(await grove(line)) }).toMatchObject({ line, ...failure(code, text) });
  }
  expect(await contents('/no')).toEqual(before);
  expect(await grove('tree /private')).toMatchObject({ code: 1, out: '/private\n└── bob [permission denied]\n' });
});

test('errors name a wildcard, a forbidden character, and the znode that lacks a permission', async () => {
  await createChildren('/why/a', 1);
  await grove('acl set /why/a world:anyone:crwa');
  for (const [line, code, text] of [
    ['rm -rf /why/*', 1, 'wildcards are not expanded'],
    ['rm /why/?', 1, 'wildcards are not expanded'],
    ['mv /why/[ab] /why2', 1, 'wildcards are not expanded'],
    ['put /why/😀 1', 1, 'contains U+1F600'],
    ['get /why/😀', 1, 'contains U+1F600'],
    ['mv /why /😀', 1, 'contains U+1F600'],
    ['mv /why /why2', 1, 'requires the delete permission on /why/a '],
    ['cp -r /why /why2 --acl world:anyone:r', 0, ''],
    ['cp -r /why /why2/again', 1, 'requires the create permission on /why2 '],
  ] as const) {
    expect({ line, ...(await grove(line)) }).toMatchObject({ line, ...failure(code, text) });
  }
});

test('a sequence counter is copied without the admin permission', async () => {
  await createChildren('/counted', 1);
  await client.delete('/counted/n0');
  expect(await grove('mv /counted /moved-count --acl world:anyone:r')).toEqual({ code: 0, out: '', err: '' });
  expect(await client.exists('/moved-count')).toMatchObject({ cversion: 2 });
});

test('a quota or a sequence counter is left behind only on request', async () => {
  await createChildren('/limited', 0);
  await grove('quota set /limited --count 5');
  expect(await grove('mv /limited /unlimited')).toMatchObject(failure(1, '--ignore-quotas'));
  expect(await client.exists('/unlimited')).toBeNull();
  expect(await grove('mv /limited /unlimited --ignore-quotas')).toEqual({ code: 0, out: '', err: '' });

  await client.advanceSequence('/unlimited', 1_000_000);
  await grove('create /low --acl world:anyone:cdrw');
  expect(await grove('cp -f /unlimited /low --acl world:anyone:cdrw')).toMatchObject(failure(1, 'may reuse earlier numbers'));
  expect(await grove('cp -f /unlimited /low --acl world:anyone:cdrw --allow-partial')).toEqual({ code: 0, out: '', err: '' });
});

test('a restore from a backup can be continued by a caller that may not read what it has restored', async () => {
  await createChildren('/unread', 1);
  await client.create('/unread/bob', '', { acl: BOB_ONLY });
  const file = `${cluster.directory}/unread.backup`;
  await grove(`${superuser.args.join(' ')} backup save ${file}`);
  await client.delete('/unread/n0');
  expect(await grove(`backup restore ${file} /unread --missing-only`)).toMatchObject({ code: 0 });
  expect(await client.exists('/unread/n0')).not.toBeNull();
  expect(await grove(`backup restore ${file} /unread --force`)).toMatchObject(failure(1, 'may not read it'));
});

test('an imported queue accepts new items after the last one', async () => {
  await createChildren('/exported', 0);
  for (const name of ['i-0000000002', 'i-1500000007', 'id-9999999999']) await client.create(`/exported/${name}`, 'x');
  await grove(`export /exported ${cluster.directory}/exported`);
  expect(await grove(`import ${cluster.directory}/exported /imported`)).toMatchObject({ code: 0 });
  expect((await client.create('/imported/i-', '', { sequential: true })).path).toBe('/imported/i-1500000008');
});

test('private znodes stay private through an export, an edit and an import', async () => {
  const directory = `${cluster.directory}/secrets`;
  const asBob = (line: string): ReturnType<typeof grove> => grove(`--auth digest:bob:secret ${line}`);
  const aclOf = async (path: string): Promise<string> => (await asBob(`acl get ${path}`)).out;
  await createChildren('/secrets', 1);
  for (const path of ['key', 'empty', 'vault', 'vault/key']) await asBob(`create /secrets/${path} ${path} --acl auth::cdrwa`);
  await asBob('set /secrets/empty ');
  await asBob('acl set /secrets/vault auth::ra');
  expect(await asBob(`export /secrets ${directory}`)).toMatchObject({ code: 0, err: '' });
  expect(['', '/vault', '/key', '/.📄export.json'].map((name) => statSync(directory + name).mode & 0o777)).toEqual([
    0o700, 0o700, 0o600, 0o600,
  ]);

  writeFileSync(`${directory}/vault/added`, 'x');
  expect(await asBob(`import ${directory} /secrets-2`)).toMatchObject({ code: 0, err: '' });
  for (const path of ['', '/n0', '/key', '/empty', '/vault', '/vault/key'])
    expect(await aclOf(`/secrets-2${path}`)).toBe(await aclOf(`/secrets${path}`));
  expect(await grove('get /secrets-2/vault/added')).toMatchObject(failure(1, 'NOAUTH'));
  expect((await asBob(`import ${directory} /secrets-2 --dry-run`)).out).toContain('0 to create, 0 to update');

  mkdirSync(`${directory}/vault/new`);
  writeFileSync(`${directory}/vault/new/file`, 'x');
  mkdirSync(`${directory}-links`);
  symlinkSync(`${directory}/key`, `${directory}-links/key`);
  for (const [index, [part, name]] of [
    ['/vault', 'key'],
    ['/vault/new', 'file'],
    ['-links', 'key'],
  ].entries()) {
    expect(await asBob(`import ${directory}${part} /part-${index}`)).toMatchObject({ code: 0, err: '' });
    expect(await grove(`get /part-${index}/${name}`)).toMatchObject(failure(1, 'NOAUTH'));
  }
  rmSync(`${directory}/vault/new`, { recursive: true });

  renameSync(`${directory}/key`, `${directory}/renamed`);
  expect(await asBob(`import ${directory} /secrets-4`)).toMatchObject({ code: 0, err: '' });
  expect(await aclOf('/secrets-4/renamed')).toBe(await aclOf('/secrets/key'));
  writeFileSync(`${directory}/renamed`, 'edited');
  for (const target of ['/secrets-5', '/secrets --delete'])
    expect(await asBob(`import ${directory} ${target}`)).toMatchObject(failure(1, 'renamed: it may be the private /key'));
  writeFileSync(`${directory}/renamed`, 'key');
  expect(await asBob(`import ${directory} /secrets-2 --delete`)).toMatchObject({ code: 0, err: '' });
  expect(await aclOf('/secrets-2/renamed')).toBe(await aclOf('/secrets/key'));

  await client.create('/secrets-3/empty', 'public', { parents: true });
  expect(await asBob(`import ${directory} /secrets-3 --force`)).toMatchObject(failure(1, '/secrets-3/empty: everybody may read it'));
});

test('an export warns that its password hashes are masked', async () => {
  await client.create('/masked/key', 'x', { parents: true, acl: [...WITHOUT_ADMIN, ...BOB_ONLY] });
  expect(await grove(`export /masked ${cluster.directory}/masked`)).toMatchObject(failure(0, 'masked password hashes'));
});

test("an import's undo command keeps what was written later", async () => {
  const directory = `${cluster.directory}/shop`;
  const importing = async (path: string): Promise<string[]> =>
    (JSON.parse((await grove(`import ${directory} ${path} --force --json`)).out) as { undo: string }).undo.split(' && ');
  const undo = async (commands: readonly string[]): Promise<void> => {
    for (const command of commands) expect(await grove(command.replace('grove ', ''))).toMatchObject({ code: 0 });
  };
  await createChildren('/shop', 2);
  await grove(`export /shop ${directory}`);
  const first = await importing('/config/shop');
  await importing('/config/mail');
  await undo(first);
  expect((await client.getChildren('/config')).children).toEqual(['mail']);

  for (const name of ['📄data', 'n0', 'added']) writeFileSync(`${directory}/${name}`, 'new');
  const second = await importing('/config/mail');
  await client.setData('/config/mail/n1', 'hotfix');
  await client.create('/config/mail/later', '');
  await undo(second);
  expect((await grove('tree -d /config/mail')).out).toBe('/config/mail = parent\n├── later\n├── n0 = 0\n└── n1 = hotfix\n');

  const nested = await importing('/nested');
  await client.create('/nested/later', '');
  await undo(nested);
  expect((await client.getChildren('/nested')).children).toEqual(['later']);

  await importing('/renaming');
  const before = await contents('/renaming');
  renameSync(`${directory}/n1`, `${directory}/a`);
  await undo(await importing('/renaming --delete'));
  expect(await contents('/renaming')).toEqual(before);

  for (let n = 0; n < 25; n++) writeFileSync(`${directory}/item-${String(n).padStart(10, '0')}`, 'x');
  await client.create('/wide/keep', 'old', { parents: true });
  const wide = await importing('/wide');
  await client.setData('/wide/keep', 'new');
  await client.create('/wide/mail', 'later');
  await undo(wide);
  expect((await grove('tree -d /wide')).out).toBe('/wide\n├── keep = new\n└── mail = later\n');

  for (let n = 0; n < PARTS_MAX; n++) writeFileSync(`${directory}/more-${n}`, 'x');
  expect(JSON.parse((await grove(`import ${directory} /wide --force --json`)).out)).toMatchObject({ atomic: false, undo: null });
});

test('a restore reports a container that is now persistent, and restores its children', async () => {
  await client.create('/kinds', '', { container: true });
  await client.create('/kinds/child', '');
  const [{ zxid }, file] = [await client.sync(), `${cluster.directory}/kinds.backup`];
  await grove(`${superuser.args.join(' ')} backup save ${file}`);
  for (const line of [`restore /kinds --at ${zxid}`, `restore /kinds --at ${zxid} --overwrite`, `backup restore ${file} /kinds --force`]) {
    await client.delete('/kinds', { subtree: true });
    await client.create('/kinds', '');
    expect({ line, ...(await grove(line)) }).toMatchObject({ line, ...failure(1, 'kind or TTL') });
    expect(await client.exists('/kinds/child')).not.toBeNull();
  }
  await client.create('/kinds/bob', '', { acl: [...WITHOUT_ADMIN, ...BOB_ONLY] });
  expect(await grove(`restore /kinds --at ${(await client.sync()).zxid} --to /elsewhere`)).toMatchObject(failure(1, 'with --acl'));
  expect(await client.exists('/elsewhere')).toBeNull();
});

test('a move that fails midway reports the state, and --force completes it', async () => {
  await createChildren('/full/a', 100);
  await client.create('/full/to', '');
  const expected = await contents('/full/a');
  await client.setQuota('/full/to', { countHard: 50 });
  expect((await grove('mv /full/a /full/to/')).err).toMatch(/QUOTAEXCEEDED.*\/full\/a is unchanged.*--force/);
  await client.removeQuota('/full/to');
  expect(await grove('mv -f /full/a /full/to/')).toMatchObject({ code: 0 });
  expect(await contents('/full/to/a')).toEqual(expected);
});

describe('a move whose source changes after it was read', () => {
  test('exits with code 1 if a znode is deleted after it was copied', async () => {
    await createChildren('/racing/many', 600);
    await client.create('/racing/leaf', '');
    const moving = grove('mv /racing /raced');
    while ((await client.exists('/raced/leaf')) === null);
    await client.delete('/racing/leaf');
    expect(await moving).toMatchObject(failure(1, '/raced/leaf is a stale copy'));
    await client.create('/racing', 'parent', { parents: true });
    expect(JSON.parse((await grove('mv -f /racing /raced --json')).out)).toMatchObject({ destinationOnly: ['/raced/leaf', '/raced/many'] });
  }, 60_000);
});

test('cp, export, tree and ls see all of a multi or none of it', async () => {
  const paths = ['/busy/a', '/busy/deep/er/b'];
  for (const path of paths) await client.create(path, '0', { parents: true });
  for (const path of paths) await client.create(`${path}-0`, '');
  const writer = { isRunning: true };
  const writing = (async () => {
    for (let n = 1; writer.isRunning; n++) {
      await client.multi(
        paths.flatMap((path) => [
          { type: 'setData', path, data: `${n}` } as const,
          { type: 'delete', path: `${path}-${n - 1}` } as const,
          { type: 'create', path: `${path}-${n}`, data: '' } as const,
        ]),
      );
    }
  })();
  try {
    for (let run = 0; run < 5; run++) {
      const [copy, directory] = [`/busy-${run}`, `${cluster.directory}/busy-${run}`];
      for (const line of [`cp -r /busy ${copy}`, `export /busy ${directory}`, `import ${directory} ${copy}-files`])
        expect(await grove(line)).toMatchObject({ code: 0, err: '' });
      for (const line of [`tree -d ${copy}`, `tree -d ${copy}-files`, 'tree -d /busy', 'ls -R /busy']) {
        const { out, err } = await grove(line);
        const numbers = out.match(/(?<=\b[ab](-| = ))\d+/g) ?? [];
        expect([line, err, numbers]).toEqual([line, '', Array(line.startsWith('ls') ? 2 : 4).fill(numbers[0])]);
      }
    }
  } finally {
    writer.isRunning = false;
    await writing;
  }
}, 60_000);

test('tree sorts, escapes, limits the depth and prints JSON', async () => {
  await client.create('/tree/b/c', '\x1b[2J\n', { parents: true });
  await client.create('/tree/z', 'é'.repeat(50));
  await client.create('/tree/a', null, { ephemeral: true });
  expect((await grove('tree -d /tree')).out).toBe(
    `/tree\n├── a [ephemeral]\n├── b\n│   └── c = \\x1b[2J\\n\n└── z = ${'é'.repeat(40)}… (100 bytes)\n`,
  );
  expect((await grove('tree -L 1 /tree')).out).toContain('├── b [1 child]\n└── z\n');
  expect(JSON.parse((await grove('tree -d /tree --json')).out)).toMatchObject({
    children: [{ name: 'a', data: null }, { children: [{ path: '/tree/b/c', data: '\x1b[2J\n' }] }, { data: 'é'.repeat(50) }],
  });
});

test.each([1, 50])(
  'commands refuse a subtree of %i znodes and a hidden one, and change nothing',
  async (count) => {
    const admin = superuser.args.join(' ');
    const { zxid } = await client.create('/hiding', '');
    await createChildren('/hiding/a', count);
    await client.create('/hiding/a/secret', '');
    await grove(`${admin} access init --open`);
    try {
      expect(await grove(`${admin} access deny /hiding/a/secret world:anyone read`)).toMatchObject({ code: 0 });
      await client.create('/hiding-not', '');
      const before = await contents('/hiding');
      const skipping = ['cp -r /hiding /hidden', 'acl set -r /hiding world:anyone:cdrw'];
      for (const line of [...skipping, 'mv /hiding /hidden', 'rm -rf /hiding-not /hiding']) {
        const { code, err } = await grove(line);
        expect({ line, code, err }).toMatchObject({ line, ...failure(1, 'can hide part of /hiding from you') });
        expect([err.includes('secret'), err.includes('--skip-hidden')]).toEqual([false, skipping.includes(line)]);
      }
      for (const line of ['log -r /hiding -n 0', `diff /hiding --from ${zxid - 1}`]) {
        const { code, out } = await grove(line);
        expect([line, code, out.includes('/hiding/a/n0'), out.includes('secret')]).toEqual([line, 0, true, false]);
      }
      expect([await client.exists('/hidden'), await contents('/hiding')]).toEqual([null, before]);
      for (const line of [...skipping.map((each) => `${each} --skip-hidden`), 'rm -r /hiding-not'])
        expect(await grove(line)).toMatchObject({ code: 0, err: '' });
      expect((await client.getChildren('/hidden/a')).children).toHaveLength(count);
      expect((await client.exists('/hiding/a'))?.aversion).toBe(1);
    } finally {
      await grove(`${admin} access remove --force`);
      await grove('rm -rf /hiding /hidden');
    }
  },
  30_000,
);

test('a subtree leaves a denial only on request', async () => {
  const admin = superuser.args.join(' ');
  const { zxid } = await client.create('/vault/keys/k', 'secret', { parents: true });
  await grove(`${admin} access init --open`);
  try {
    await grove(`${admin} access deny /vault/keys group:interns read`);
    for (const line of ['mv /vault/keys /vault/old', 'cp -r /vault /vault-2', `restore /vault/keys --at ${zxid} --to /vault/old --yes`])
      expect(await grove(line)).toMatchObject(failure(1, 'would not apply at /vault'));
    expect([await client.exists('/vault/old'), await client.exists('/vault-2')]).toEqual([null, null]);
    expect(await grove('cp -r /vault/keys /vault/public --ignore-denials')).toMatchObject({ code: 0 });
    await grove(`${admin} access deny /vault/old group:interns read`);
    expect(await grove('mv /vault/keys /vault/old')).toMatchObject({ code: 0 });
  } finally {
    await grove(`${admin} access remove --force`);
    await client.delete('/vault', { subtree: true });
  }
}, 30_000);

test('version and console name a wrong port, and still succeed', async () => {
  const metrics = `--endpoints ${new URL(cluster.httpUrl(1, '/')).host}`;
  expect(await grove(`${metrics} version`)).toMatchObject(failure(0, 'metrics port'));
  const output = { out: '', err: '' };
  const interrupted = until('the port is named', 20_000, () => output.err.includes('metrics port')).then(() => undefined);
  expect(await grove(`${metrics} console --port 0`, { output, interrupted })).toMatchObject({ code: 0 });
}, 30_000);

test('version works and top --watch continues while the replica is down', async () => {
  let interrupt = (): void => undefined;
  const output = { out: '', err: '' };
  const watching = grove(`${superuser.args.join(' ')} top --watch --interval 50ms --json`, {
    output,
    interrupted: new Promise((resolve) => (interrupt = resolve)),
  });
  await until('a sample is printed', 20_000, () => output.out !== '');
  await cluster.kill(1);
  await until('the outage is reported', 20_000, () => output.err.includes('retrying'));
  expect(await grove('version')).toMatchObject({
    ...failure(0, 'no replica responded'),
    out: expect.stringMatching(/^client +\d/) as string,
  });
  output.out = '';
  cluster.startReplica(1);
  await until('samples are printed again', 30_000, () => output.out !== '');
  interrupt();
  expect(await watching).toMatchObject({ code: 0 });
  expect(Object.keys(JSON.parse(output.out.split('\n')[0] ?? '') as object)).toEqual(['time', 'all', 'clients', 'paths', 'identities']);
}, 90_000);

test.each(['', ' -r'])('acl set%s locks the caller out only on request', async (option) => {
  const path = `/handed-over${option.trim()}`;
  const acl = `digest:${digestIdentity('bob', 'secret').id}:cdrwa`;
  await grove(`create ${path}`);
  expect(await grove(`acl set ${path} ${acl}${option}`)).toMatchObject(failure(1, '--allow-lockout'));
  expect(await client.exists(path)).toMatchObject({ aversion: 0 });
  expect(await grove(`acl set ${path} ${acl}${option} --allow-lockout`)).toMatchObject({ code: 0, err: '' });
  expect(await grove(`--auth digest:bob:secret acl set ${path} ${acl}${option}`)).toMatchObject({ code: 0, err: '' });
});
