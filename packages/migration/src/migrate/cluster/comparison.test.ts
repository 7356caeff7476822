import type { ImportChange, ImportedZnode } from '@grove/wire';
import type { Content } from '../source/selection';
import { contentOf, neverAborted, quietTerminal, znodeAt } from '../znodes.testkit';
import { compare, type Comparison } from './comparison';
import { reconcile } from './reconcile';

const SWITCH = 100;
const acl = [{ rights: 1, identity: { scheme: 'digest', id: 'a:b' } }];
const compared = (source: ReturnType<typeof contentOf>, cluster: Content, finishedZxid: number): Promise<Comparison> =>
  compare(source, { ...cluster, finishedZxid }, quietTerminal, neverAborted);

describe('a comparison', () => {
  const changes: { readonly [Field in Exclude<keyof ImportedZnode, 'path'>]: ImportedZnode[Field] } = {
    ...{ data: null, acl, kind: 'container', owner: 5n, ttlMs: 5 },
    ...{ czxid: 5, mzxid: 5, pzxid: 5, ctimeMs: 5, mtimeMs: 5, version: 5, creations: 5, aversion: -5 },
  };

  test.each(Object.entries(changes))('finds a difference in %s, before and after the switch', async (field, value) => {
    for (const finishedZxid of [0, SWITCH]) {
      const result = await compared(contentOf([znodeAt('/a')]), contentOf([znodeAt('/a', { [field]: value })]), finishedZxid);
      expect(result).toMatchObject({ differences: 1, examples: [{ subject: '/a' }] });
    }
  });

  test('ignores the two forms of the open ACL, and the usage of quotas', async () => {
    const stats = '/zookeeper/quota/a/zookeeper_stats';
    const open = [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }];
    const source = contentOf([znodeAt('/a', { acl: open }), znodeAt(stats, { data: Buffer.from('count=1') })]);
    expect((await compared(source, contentOf([znodeAt('/a'), znodeAt(stats)]), 0)).differences).toBe(0);
  });

  test('finds missing and extra znodes and sessions', async () => {
    const source = contentOf(
      [znodeAt('/a')],
      [-1n, 2n].map((id) => ({ id, timeoutMs: 1 })),
    );
    const cluster = contentOf(
      [znodeAt('/b')],
      [2n, 3n].map((id) => ({ id, timeoutMs: 2 })),
    );
    expect((await compared(source, cluster, 0)).examples.map(({ subject, message }) => `${subject}: ${message}`)).toEqual([
      '/a: missing in Grove',
      '/b: missing in ZooKeeper',
      'session 0xffffffffffffffff: missing in Grove',
      'session 0x2: the timeout differs',
      'session 0x3: missing in ZooKeeper',
    ]);
  });

  test('excuses only the fields that a write after the switch has replaced', async () => {
    const paths = ['/p', '/p/gone', '/p/gone/too', '/p/again', '/set', '/acl', '/wrong', '/wrong/lost'];
    const written = { mzxid: SWITCH + 1, version: 1, data: null };
    const cluster = contentOf([
      znodeAt('/p', { pzxid: SWITCH + 2, creations: 1 }),
      znodeAt('/p/again', { czxid: SWITCH + 2 }),
      znodeAt('/set', written),
      znodeAt('/acl', { acl, aversion: 1 }),
      znodeAt('/wrong', { ...written, ctimeMs: 9 }),
    ]);
    expect(
      await compared(
        contentOf(
          paths.map((path) => znodeAt(path)),
          [{ id: 1n, timeoutMs: 1 }],
        ),
        cluster,
        SWITCH,
      ),
    ).toMatchObject({
      examples: [
        { subject: '/wrong', message: 'ctime is 1 in ZooKeeper and 9 in Grove' },
        { subject: '/wrong/lost', message: 'missing in Grove' },
      ],
      changedSince: { created: 1, modified: 3, deleted: 3, sessionsEnded: 1 },
    });
  });
});

test('a resumed import sends only the differences, in an order that the cluster accepts', async () => {
  const owned = znodeAt('/owned', { kind: 'ephemeral', owner: 1n });
  const source = contentOf([znodeAt('/same'), znodeAt('/set', { version: 1 }), owned, znodeAt('/new')], [{ id: 1n, timeoutMs: 2 }]);
  const cluster = contentOf([znodeAt('/same'), znodeAt('/set'), znodeAt('/old'), znodeAt('/old/child'), owned], [{ id: 1n, timeoutMs: 1 }]);
  const sent: ImportChange[] = [];
  await reconcile(source, cluster, (change) => void sent.push(change), quietTerminal, neverAborted);
  expect(sent).toEqual([
    ...['/old/child', '/owned', '/old'].map((path) => ({ deletedPath: path })),
    { closedSessionId: 1n },
    { session: { id: 1n, timeoutMs: 2 } },
    ...['/set', '/owned', '/new'].map((path) => ({ znode: source.znode(path) })),
  ]);
});
