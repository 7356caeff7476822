import { ByteWriter, ErrorCode, decodeOperation, visitSessionRequest, type Operation } from '@grove/wire';
import { CreateFlag, JuteWriter, writeRequest, type ZooKeeperRequest } from '@grove/zookeeper-wire';
import { CONFIG_NOTE, RequestTranslation } from './request-translation';

const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];
const DATA = Uint8Array.of(1, 2, 3);

/** Returns the translated operation, or the error code if the request is rejected. */
function translated(request: ZooKeeperRequest, translation = new RequestTranslation()): Operation | number {
  const jute = new JuteWriter();
  writeRequest(jute, 7, request);
  const packet = jute.take();
  expect(translation.begin(packet, 4, packet.length)).toBe(true);
  expect(translation.view.xid).toBe(7);
  const writer = new ByteWriter(16);
  const refused = translation.read();
  const error = refused === 0 ? translation.write(writer, 99) : refused;
  if (error !== 0) return error;
  const found: Operation[] = [];
  const isFrame = visitSessionRequest(writer.take(), {
    onOpen: () => undefined,
    onAttach: () => undefined,
    onAcknowledged: () => undefined,
    onPing: () => undefined,
    onRequest: (frame, { id, sequence, operationStart, operationEnd }) => {
      expect([id, sequence]).toEqual([99, 0]);
      const operation = decodeOperation(frame.slice(operationStart, operationEnd));
      if (operation !== null) found.push(operation);
    },
  });
  expect(isFrame).toBe(true);
  const [operation] = found;
  if (operation === undefined) throw new Error('no operation');
  return operation;
}

describe('requests', () => {
  const data300 = new Uint8Array(300).fill(9);
  const create = { type: 'create', data: DATA, acl: OPEN } as const;
  const expectedCreate = { type: 'create', data: DATA, sequential: false } as const;
  const cases: readonly [string, ZooKeeperRequest, Operation][] = [
    ['a create', { ...create, path: '/a', flags: 0 }, { ...expectedCreate, path: '/a', kind: 'persistent' }],
    [
      'a create with 300 bytes of data',
      { ...create, path: '/a', data: data300, flags: 0 },
      { ...expectedCreate, path: '/a', data: data300, kind: 'persistent' },
    ],
    [
      'a create without data',
      { ...create, path: '/a', data: null, flags: 0 },
      { ...expectedCreate, path: '/a', data: new Uint8Array(0), kind: 'persistent', noData: true },
    ],
    ['an ephemeral', { ...create, path: '/a', flags: CreateFlag.ephemeral }, { ...expectedCreate, path: '/a', kind: 'ephemeral' }],
    [
      'a sequential znode',
      { ...create, type: 'create2', path: '/a-', flags: CreateFlag.persistentSequential },
      { ...expectedCreate, path: '/a-', kind: 'persistent', sequential: true },
    ],
    [
      'a sequential ephemeral',
      { ...create, path: '/a-', flags: CreateFlag.ephemeralSequential },
      { ...expectedCreate, path: '/a-', kind: 'ephemeral', sequential: true },
    ],
    [
      'a container',
      { ...create, type: 'createContainer', path: '/c', flags: CreateFlag.container },
      { ...expectedCreate, path: '/c', kind: 'container' },
    ],
    [
      'a znode with a time to live',
      { ...create, type: 'createTtl', path: '/t', flags: CreateFlag.ttl, ttlMs: 2 ** 40 - 1 },
      { ...expectedCreate, path: '/t', kind: 'ttl', ttlMs: 2 ** 40 - 1 },
    ],
    [
      'an ACL with two entries',
      { ...create, path: '/a', flags: 0, acl: [...OPEN, { rights: 1, scheme: 'digest', id: 'bob:x' }] },
      {
        ...expectedCreate,
        path: '/a',
        kind: 'persistent',
        acl: [
          { rights: 31, identity: { scheme: 'world', id: 'anyone' } },
          { rights: 1, identity: { scheme: 'digest', id: 'bob:x' } },
        ],
      },
    ],
    ['a delete', { type: 'delete', path: '/a', version: -1 }, { type: 'delete', path: '/a', version: null }],
    ['a delete of a version', { type: 'delete', path: '/a', version: 3 }, { type: 'delete', path: '/a', version: 3 }],
    ['a version below −1', { type: 'delete', path: '/a', version: -2 }, { type: 'delete', path: '/a', version: -2 }],
    ['a setData', { type: 'setData', path: '/a', data: DATA, version: 0 }, { type: 'setData', path: '/a', data: DATA, version: 0 }],
    [
      'a setData of null',
      { type: 'setData', path: '/a', data: null, version: -1 },
      { type: 'setData', path: '/a', data: new Uint8Array(0), version: null, noData: true },
    ],
    [
      'undefined permission bits',
      {
        type: 'setAcl',
        path: '/a',
        acl: [...OPEN, { rights: 0x7fffffe1, scheme: 'ip', id: '::1' }, { rights: 32, scheme: 'x', id: '' }],
        version: -1,
      },
      {
        type: 'setAcl',
        path: '/a',
        acl: [
          { rights: 31, identity: { scheme: 'world', id: 'anyone' } },
          { rights: 1, identity: { scheme: 'ip', id: '::1' } },
          { rights: 0, identity: { scheme: 'x', id: '' } },
        ],
        aversion: null,
      },
    ],
    ['an exists', { type: 'exists', path: '/a', watch: true }, { type: 'exists', path: '/a', watch: true }],
    ['a getData', { type: 'getData', path: '/grün', watch: false }, { type: 'getData', path: '/grün' }],
    ['a getChildren', { type: 'getChildren', path: '/', watch: true }, { type: 'getChildren', path: '/', watch: true }],
    ['a getChildren2', { type: 'getChildren2', path: '/', watch: false }, { type: 'getChildren', path: '/' }],
    [
      'a setACL',
      { type: 'setAcl', path: '/a', acl: OPEN, version: 4 },
      { type: 'setAcl', path: '/a', acl: [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }], aversion: 4 },
    ],
    ['a getACL', { type: 'getAcl', path: '/a' }, { type: 'getAcl', path: '/a' }],
    ['a sync', { type: 'sync', path: '/a' }, { type: 'sync', path: '/a' }],
    ['getEphemerals', { type: 'getEphemerals', path: '/a' }, { type: 'getEphemerals', prefix: '/a' }],
    ['getEphemerals of the root', { type: 'getEphemerals', path: '/' }, { type: 'getEphemerals', prefix: '' }],
    ['getAllChildrenNumber', { type: 'getAllChildrenNumber', path: '/a' }, { type: 'getAllChildrenNumber', path: '/a' }],
    ['whoAmI', { type: 'whoAmI' }, { type: 'whoAmI' }],
    ['closeSession', { type: 'closeSession' }, { type: 'close' }],
    ['addWatch', { type: 'addWatch', path: '/a', mode: 0 }, { type: 'addWatch', path: '/a', mode: 'persistent' }],
    ['a recursive addWatch', { type: 'addWatch', path: '/a', mode: 1 }, { type: 'addWatch', path: '/a', mode: 'persistentRecursive' }],
    ['removeWatches', { type: 'removeWatches', path: '/a', watcherType: 3 }, { type: 'removeWatches', path: '/a', watcherType: 'any' }],
    ['checkWatches', { type: 'checkWatches', path: '/a', watcherType: 1 }, { type: 'checkWatches', path: '/a', watcherType: 'children' }],
    [
      'a standalone check',
      { type: 'check', path: '/a', version: 2 },
      { type: 'multi', parts: [{ type: 'check', path: '/a', version: 2 }] },
    ],
    [
      'setWatches',
      { type: 'setWatches', relativeZxid: 5, data: ['/d'], exists: ['/e', '/f'], child: [] },
      {
        type: 'setWatches',
        relativeZxid: 5,
        dataPaths: ['/d'],
        existsPaths: ['/e', '/f'],
        childPaths: [],
        persistentPaths: [],
        persistentRecursivePaths: [],
        asZooKeeper: true,
      },
    ],
    [
      'setWatches2',
      { type: 'setWatches2', relativeZxid: 2 ** 40, data: [], exists: [], child: ['/c'], persistent: ['/p'], persistentRecursive: ['/r'] },
      {
        type: 'setWatches',
        relativeZxid: 2 ** 40,
        dataPaths: [],
        existsPaths: [],
        childPaths: ['/c'],
        persistentPaths: ['/p'],
        persistentRecursivePaths: ['/r'],
        asZooKeeper: true,
      },
    ],
    [
      'a multi',
      {
        type: 'multi',
        parts: [
          { ...create, path: '/a', flags: 0 },
          { type: 'setData', path: '/a', data: DATA, version: 0 },
          { type: 'check', path: '/a', version: 1 },
          { type: 'delete', path: '/a', version: -1 },
        ],
      },
      {
        type: 'multi',
        parts: [
          { ...expectedCreate, path: '/a', kind: 'persistent' },
          { type: 'setData', path: '/a', data: DATA, version: 0 },
          { type: 'check', path: '/a', version: 1 },
          { type: 'delete', path: '/a', version: null },
        ],
      },
    ],
    [
      'a multiRead',
      {
        type: 'multiRead',
        parts: [
          { type: 'getData', path: '/a', watch: false },
          { type: 'getChildren', path: '/a', watch: false },
        ],
      },
      {
        type: 'multiRead',
        parts: [
          { type: 'getData', path: '/a' },
          { type: 'getChildren', path: '/a' },
        ],
      },
    ],
  ];

  test.each(cases)('%s', (_name, request, operation) => {
    const result = translated(request);
    expect(typeof result === 'number' ? result : { ...result }).toEqual(operation);
  });

  test.each<[string, ZooKeeperRequest, number]>([
    ['a watcher of an unknown type', { type: 'removeWatches', path: '/a', watcherType: 9 }, ErrorCode.MARSHALLINGERROR],
    ['a watch of an unknown mode', { type: 'addWatch', path: '/a', mode: 2 }, ErrorCode.MARSHALLINGERROR],
    ['a write in a multiRead', { type: 'multiRead', parts: [{ type: 'delete', path: '/a', version: 1 }] }, ErrorCode.MARSHALLINGERROR],
    ['a read in a multi', { type: 'multi', parts: [{ type: 'getData', path: '/a', watch: false }] }, ErrorCode.MARSHALLINGERROR],
    ['the internal deleteContainer', { type: 'deleteContainer', path: '/a' }, ErrorCode.UNIMPLEMENTED],
    [
      'reconfig',
      { type: 'reconfig', joining: 'server.9=a:1:2;3', leaving: null, members: null, configId: -1n },
      ErrorCode.RECONFIGDISABLED,
    ],
  ])('%s is rejected', (_name, request, code) => {
    expect(translated(request)).toBe(code);
  });

  test.each<[string, ZooKeeperRequest]>([
    ['an unknown kind', { ...create, path: '/a', flags: 7 }],
    ['a negative kind', { ...create, path: '/a', flags: -1 }],
    ['a TTL of 0', { ...create, type: 'createTtl', path: '/a', flags: CreateFlag.ttl, ttlMs: 0 }],
    ['a negative time to live', { ...create, type: 'createTtl', path: '/a', flags: CreateFlag.ttl, ttlMs: -5 }],
    ['TTL mode but no TTL', { ...create, path: '/a', flags: CreateFlag.ttl }],
    ['a time to live for a non-TTL mode', { ...create, type: 'createTtl', path: '/a', flags: CreateFlag.ephemeral, ttlMs: 1 }],
    ['a time to live of 0 for a non-TTL mode', { ...create, type: 'createTtl', path: '/a', flags: CreateFlag.persistent, ttlMs: 0 }],
    // This request crashes ZooKeeper 3.9.5.
    ['a negative TTL for a non-TTL mode', { ...create, type: 'createTtl', path: '/a', flags: CreateFlag.container, ttlMs: -1 }],
  ])('a create with %s is passed on for the tree to reject', (_name, request) => {
    expect(translated(request)).toEqual({ ...expectedCreate, path: '/a', kind: 'ttl' });
  });

  test('a TTL beyond the safe integer range is treated as too long', () => {
    const jute = new JuteWriter();
    writeRequest(jute, 1, { ...create, type: 'createTtl', path: '/a', flags: CreateFlag.ttl, ttlMs: 1 });
    const packet = jute.take();
    packet.fill(0x7f, packet.length - 8);
    const translation = new RequestTranslation();
    expect(translation.begin(packet, 4, packet.length)).toBe(true);
    const writer = new ByteWriter(16);
    expect([translation.read(), translation.write(writer, 1)]).toEqual([0, 0]);
    packet.fill(0xff, packet.length - 8);
    translation.begin(packet, 4, packet.length);
    expect([translation.read(), translation.write(writer, 2)]).toEqual([0, 0]);
  });

  test('an empty ACL becomes an invalid ACL, not an open one', () => {
    const operation = translated({ ...create, path: '/a', flags: 0, acl: [] });
    expect(operation).toEqual({
      ...expectedCreate,
      path: '/a',
      kind: 'persistent',
      acl: [{ rights: 0, identity: { scheme: '', id: '' } }],
    });
  });

  test.each([
    [[31], [31]],
    [
      [0, 32],
      [0, 0],
    ],
    [
      [31, 0, 1],
      [31, 0, 1],
    ],
  ])('the permissions %j become %j', (original, passed) => {
    const translation = new RequestTranslation();
    const acl = original.map((permissions) => ({ rights: permissions, scheme: 'ip', id: '::1' }));
    const operation = translated({ type: 'setAcl', path: '/a', acl, version: -1 }, translation);
    if (typeof operation === 'number' || operation.type !== 'setAcl') throw new Error('no list');
    expect(operation.acl.map(({ rights }) => rights)).toEqual(passed);
  });

  test('truncating a request at any byte never throws', () => {
    const translation = new RequestTranslation();
    for (const [, request] of cases) {
      const jute = new JuteWriter();
      writeRequest(jute, 1, request);
      const packet = jute.take();
      for (let end = 4; end < packet.length; end += 1) {
        if (translation.begin(packet, 4, end) && translation.read() === 0) translation.write(new ByteWriter(16), 1);
      }
    }
  });

  test('only a getData of /zookeeper/config is marked for conversion', () => {
    const translation = new RequestTranslation();
    const noteOf = (path: string): Uint8Array | null => {
      const jute = new JuteWriter();
      writeRequest(jute, 1, { type: 'getData', path, watch: false });
      const packet = jute.take();
      translation.begin(packet, 4, packet.length);
      translation.read();
      translation.write(new ByteWriter(16), 1);
      return translation.note;
    };
    expect([noteOf('/zookeeper/config'), noteOf('/zookeeper/confiG'), noteOf('/a')]).toEqual([CONFIG_NOTE, null, null]);
  });
});
