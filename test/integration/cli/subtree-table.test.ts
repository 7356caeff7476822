import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Right, connect, type Acl, type GroveClient } from '@grove/typescript';
import { run } from '@grove/cli/internal/program';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';

/** What every command that writes a subtree does with each kind of destination: its exit code, its JSON fields and the resulting tree. */

const OTHER_ACL: readonly Acl[] = [{ rights: Right.all - Right.delete, identity: { scheme: 'world', id: 'anyone' } }];
/** The source has a root with the data `r`, and the children `a` and `b`. Each destination is made by one of these functions. */
const DESTINATIONS = {
  absent: () => Promise.resolve(),
  partial: (root: string) => client.create(root, 'r'),
  otherData: (root: string) => withChild(root, 'old', {}),
  otherAcl: (root: string) => withChild(root, 'a', { acl: OTHER_ACL }),
  ttl: (root: string) => withChild(root, 'old', { ttlMs: 3_600_000 }),
  ephemeral: (root: string) => withChild(root, 'old', { ephemeral: true }),
};
const COPIED = 'r a=a b=b';

let cluster: GroveCluster;
let client: GroveClient;
let directory: string;
let zxid: number;

async function withChild(root: string, data: string, options: object): Promise<void> {
  await client.create(root, 'r');
  await client.create(`${root}/a`, data, options);
}

async function createSource(root: string): Promise<void> {
  await withChild(root, 'a', {});
  await client.create(`${root}/b`, 'b');
}

async function grove(line: string): Promise<{ code: number; out: string }> {
  let out = '';
  const terminal = {
    note: () => undefined,
    progress: () => undefined,
    isInteractive: false,
    readStdin: () => Promise.resolve(Buffer.alloc(0)),
  };
  const print = (text: string | Uint8Array): void => void (out += Buffer.from(text).toString());
  const code = await run(
    line.split(' '),
    { GROVE_ENDPOINTS: cluster.endpoint(1) },
    { ...terminal, out: print, interrupted: new Promise(() => undefined) },
  );
  return { code, out };
}

/** Marks a znode with `OTHER_ACL` with an exclamation mark. */
async function contents(root: string): Promise<string> {
  await client.sync();
  const { nodes } = await client.getSubtree(root);
  const texts = nodes.map(async ({ path, text }) => {
    const mark = (await client.getAcl(path)).acl[0]?.rights === Right.all ? '' : '!';
    return path === root ? text : `${path.slice(root.length + 1)}=${text}${mark}`;
  });
  const [first = '', ...children] = await Promise.all(texts);
  return [first, ...children.sort()].join(' ');
}

const COPY_FIELDS = { znodes: 3, skippedEphemerals: 0, atomic: true };
const saved = (created: number, overwritten: number, kept: number): object => ({
  dryRun: false,
  created,
  overwritten,
  kept,
  ephemerals: 0,
});
const counts = (complete: boolean, some: object): object => ({ dryRun: false, complete, counts: expect.objectContaining(some) as object });
const TABLE: readonly (readonly [string, keyof typeof DESTINATIONS, number, string, object?])[] = [
  ['cp -r SOURCE ROOT', 'absent', 0, COPIED, COPY_FIELDS],
  ['cp -r SOURCE ROOT', 'partial', 1, 'r'],
  ['cp -rf SOURCE ROOT', 'otherData', 0, COPIED, COPY_FIELDS],
  ['cp -rf SOURCE ROOT', 'otherAcl', 1, 'r a=a!'],
  ['cp -rf SOURCE ROOT', 'ttl', 1, 'r a=old'],
  ['cp -rf SOURCE ROOT', 'ephemeral', 1, 'r a=old'],
  ['mv SOURCE ROOT', 'absent', 0, COPIED, COPY_FIELDS],
  ['mv -f SOURCE ROOT', 'otherData', 0, COPIED, COPY_FIELDS],
  ['mv -f SOURCE ROOT', 'otherAcl', 1, 'r a=a!'],
  ['import FILES ROOT', 'absent', 0, ' a=a b=b', { files: 2, folders: 1, bytes: 2, skipped: [] }],
  ['import FILES ROOT', 'partial', 1, 'r'],
  ['import --force FILES ROOT', 'otherData', 0, COPIED],
  ['import --force FILES ROOT', 'otherAcl', 0, 'r a=a! b=b'],
  ['import --force FILES ROOT', 'ttl', 0, COPIED],
  ['import --force FILES ROOT', 'ephemeral', 1, 'r a=old'],
  ['backup restore BACKUP ROOT', 'absent', 0, COPIED, { ...saved(3, 0, 0), bytes: 3 }],
  ['backup restore BACKUP ROOT', 'partial', 1, 'r'],
  ['backup restore BACKUP ROOT --missing-only', 'otherData', 0, 'r a=old b=b', saved(1, 0, 2)],
  ['backup restore BACKUP ROOT --missing-only', 'ttl', 0, 'r a=old b=b', saved(1, 0, 2)],
  ['backup restore BACKUP ROOT --missing-only', 'ephemeral', 1, 'r a=old b=b'],
  ['backup restore BACKUP ROOT --force', 'otherData', 0, COPIED, saved(1, 1, 1)],
  ['backup restore BACKUP ROOT --force', 'otherAcl', 0, COPIED, saved(1, 1, 1)],
  ['backup restore BACKUP ROOT --force', 'ttl', 1, 'r a=old'],
  ['backup restore BACKUP ROOT --force', 'ephemeral', 1, 'r a=old'],
  ['restore ROOT --at ZXID', 'absent', 0, COPIED, counts(true, { create: 3 })],
  ['restore ROOT --at ZXID', 'otherData', 1, 'r a=old b=b', counts(false, { keepChanged: 1 })],
  ['restore ROOT --at ZXID --missing-only', 'otherAcl', 0, 'r a=a! b=b', counts(true, { keepChanged: 1 })],
  ['restore ROOT --at ZXID --overwrite', 'otherData', 0, COPIED, counts(true, { overwrite: 1 })],
  ['restore ROOT --at ZXID --overwrite', 'otherAcl', 0, COPIED, counts(true, { overwrite: 1 })],
  ['restore ROOT --at ZXID --overwrite', 'ttl', 1, 'r a=old b=b', counts(false, { conflict: 1 })],
  ['restore ROOT --at ZXID --overwrite', 'ephemeral', 1, 'r a=old b=b', counts(false, { conflict: 1 })],
  ['restore SOURCE --at ZXID --to ROOT', 'absent', 0, COPIED, counts(true, { create: 3 })],
  ['restore SOURCE --at ZXID --to ROOT', 'otherData', 1, 'r a=old b=b', counts(false, { keepChanged: 1 })],
  ['restore SOURCE --at ZXID --to ROOT --overwrite', 'otherAcl', 0, COPIED, counts(true, { overwrite: 1 })],
  ['restore SOURCE --at ZXID --to ROOT --overwrite', 'ephemeral', 1, 'r a=old b=b', counts(false, { conflict: 1 })],
  ['restore SOURCE --at ZXID --to ROOT --dry-run', 'partial', 0, 'r'],
  ['restore SOURCE --at ZXID --to ROOT --delete-newer', 'partial', 2, 'r'],
];

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'subtree-table', replicas: 1, flags: superuser.flags });
  client = await connect({ endpoints: cluster.endpoints() });
  directory = mkdtempSync(join(tmpdir(), 'grove-subtree-'));
  mkdirSync(join(directory, 'files'));
  for (const name of ['a', 'b']) writeFileSync(join(directory, 'files', name), name);
  await Promise.all(TABLE.flatMap((_, row) => [createSource(`/source${row}`), createSource(`/root${row}`)]));
  ({ zxid } = await client.sync());
  expect(await grove(`${superuser.args.join(' ')} backup save ${join(directory, 'backup')}`)).toMatchObject({ code: 0 });
}, 60_000);
afterAll(async () => {
  await client.close();
  await cluster.close();
  rmSync(directory, { recursive: true });
});

test.each(TABLE.map(([line, destination, code, tree, fields], row) => ({ line, destination, code, tree, fields, row })))(
  '$line with a destination that is $destination',
  async ({ line, destination, code, tree, fields, row }) => {
    const words = {
      SOURCE: `/source${row}`,
      ROOT: `/root${row}`,
      FILES: join(directory, 'files'),
      BACKUP: join(directory, 'backup'),
      ZXID: zxid,
    };
    await client.delete(words.ROOT, { subtree: true });
    await DESTINATIONS[destination](words.ROOT);
    const ran = await grove(`${line.replace(/[A-Z]{4,}/g, (word) => String(words[word as keyof typeof words]))} --json`);
    expect({ code: ran.code, tree: await contents(words.ROOT) }).toEqual({ code, tree });
    if (fields !== undefined) expect(JSON.parse(ran.out)).toMatchObject(fields);
    expect(await contents(words.SOURCE)).toBe(line.startsWith('mv') && code === 0 ? '' : COPIED);
  },
  30_000,
);
