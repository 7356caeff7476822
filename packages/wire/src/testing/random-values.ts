import { seededRandom } from '@grove/test-kit';
import { operationSpecs } from '../client/operation-table';
import type { Acl, Identity, Operation, OperationResult, ReadPart, ReadPartSuccess, Stat, AddWatchRequest, WatcherType } from '../index';

const kinds = ['persistent', 'ephemeral', 'container', 'ttl'] as const;

/** Generates a random example of every operation type and result type, using boundary values for the fields. */
export function randomValues(seed: number) {
  const random = seededRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const pick = <T>(values: readonly T[], fallback: T): T => values[below(values.length)] ?? fallback;
  const id = (): number => pick([0, 1, 127, 128, 2 ** 31, 2 ** 32, Number.MAX_SAFE_INTEGER, below(2 ** 40)], 0);
  const int32 = (): number => pick([0, 1, -1, 2 ** 31 - 1, -(2 ** 31), below(1000)], 0);
  const bytes = (): Uint8Array => Uint8Array.from({ length: pick([0, 1, 20, 127, 128, 400], 0) }, () => below(256));
  const path = (): string => `/${pick(['', 'a', 'zoë/β', '日本', '🌳/x', 'n'.repeat(130)], '')}`;
  const boolean = (): boolean => random() < 0.5;
  const version = (): number | null => pick([null, 0, 3, -5, 2 ** 31 - 1], null);
  const stat = (): Stat => ({
    czxid: id(),
    mzxid: id(),
    pzxid: id(),
    ctimeMs: id(),
    mtimeMs: id(),
    version: int32(),
    cversion: int32(),
    aversion: int32(),
    kind: pick(kinds, 'persistent'),
    ownerSessionId: id(),
    ttlMs: id(),
    dataLength: below(2 ** 20),
    numChildren: below(100),
  });
  const some = <Fields extends object>(fields: Fields): Fields | Record<string, never> => (boolean() ? fields : {});
  const identity = (): Identity => ({
    scheme: pick(['world', 'digest', 'ip', ''], ''),
    id: pick(['anyone', 'bob:x=', '10.0.0.0/8', 'ä', ''], ''),
  });
  const acl = (): Acl => ({ rights: int32(), identity: identity() });
  const quota = () => ({ countHard: limit(), countSoft: limit(), bytesHard: limit(), bytesSoft: limit() });
  const limit = (): number => pick([-1, 0, 1, 2 ** 40, Number.MAX_SAFE_INTEGER], -1);
  const filled = (): Uint8Array => Uint8Array.from({ length: 1 + below(30) }, () => below(256));
  /**
   * Randomly sets the `noData` flag, even if the data is not empty. The codec must preserve that invalid combination, because validation
   * happens after decoding.
   */
  const noData = (): { noData?: true } => some({ noData: true as const });
  const create = () => ({
    type: 'create' as const,
    path: path(),
    data: bytes(),
    kind: pick(kinds, 'persistent'),
    sequential: boolean(),
    ...some({ ttlMs: pick([1, -1, 2 ** 40 - 1], 1) }),
    ...some({ acl: [acl(), acl()] }),
    ...some({ parents: true }),
    ...some({ forRecipe: true }),
    ...noData(),
  });
  const remove = () => ({
    type: 'delete' as const,
    path: path(),
    version: version(),
    ...some({ subtree: true }),
    ...some({ breakLocks: true }),
    ...some({ expectedMzxid: id() }),
  });
  const reads = (): ReadPart[] => [
    { type: 'getData', path: path() },
    { type: 'getChildren', path: path() },
    { type: 'exists', path: path() },
  ];
  const watcher = (): { watcherType?: WatcherType } =>
    some({ watcherType: pick(['children', 'data', 'any', 'persistent', 'persistentRecursive'] as const, 'any') });
  const addWatch = (): AddWatchRequest => ({
    type: 'addWatch',
    path: path(),
    mode: pick(['persistent', 'persistentRecursive'] as const, 'persistent'),
    ...some({ types: ['deleted', 'created'] as const }),
    ...some({ withData: true }),
    ...some({ withPreviousData: true }),
  });
  /** Returns the examples in the order of the operation table. */
  const completed = <Example extends { type: string }>(examples: Example[]): Example[] =>
    operationSpecs.map(({ type }) => {
      const example = examples.find((candidate) => candidate.type === type);
      if (example === undefined) throw new Error(`${type} has no example; add one to random-values.ts`);
      return example;
    });
  const acls = (): Acl[] => [acl(), acl()].slice(below(3));
  const operationExamples = (): Operation[] => [
    create(),
    remove(),
    { type: 'setData', path: path(), data: bytes(), version: version(), ...noData() },
    {
      type: 'multi',
      parts: [
        create(),
        remove(),
        { type: 'setData', path: path(), data: bytes(), version: version(), ...noData() },
        { type: 'check', path: path(), version: version() },
        { type: 'checkNotExists', path: path() },
        ...reads(),
      ],
    },
    {
      type: 'put',
      path: path(),
      data: bytes(),
      ...some({ acl: [acl(), acl()] }),
      ...some({ parents: true }),
      ...some({ expectedMzxid: limit() }),
    },
    { type: 'exists', path: path(), ...some({ watch: true }) },
    { type: 'getData', path: path(), ...some({ watch: true }) },
    {
      type: 'getChildren',
      path: path(),
      ...some({ watch: true }),
      ...some({ pageSize: pick([1, -1, 2 ** 31 - 1], 1) }),
      ...some({ pageToken: filled() }),
      ...some({ withData: true }),
      ...some({ withStat: true }),
    },
    { type: 'close' },
    { type: 'whoAmI' },
    { type: 'setAcl', path: path(), acl: acls(), aversion: version(), ...some({ expectedCzxid: limit() }) },
    { type: 'setQuota', path: path(), quota: quota() },
    { type: 'addAuth', credential: { scheme: pick(['digest', ''], ''), credential: bytes() } },
    { type: 'advanceSequence', path: path(), next: int32() },
    { type: 'getEphemerals', prefix: path() },
    ...(['removeQuota', 'sync', 'getAcl', 'getAllChildrenNumber', 'listQuotas'] as const).map((type) => ({ type, path: path() })),
    addWatch(),
    { type: 'removeWatches', path: path(), ...watcher() },
    {
      type: 'setWatches',
      relativeZxid: id(),
      dataPaths: [path(), path()],
      existsPaths: [],
      childPaths: [path()],
      persistentPaths: ['/p'],
      persistentRecursivePaths: [path()],
      ...some({ cursor: filled() }),
      ...some({ persistentWatches: [{ watch: addWatch() }, { watch: addWatch() }] }),
      ...some({ asZooKeeper: true }),
    },
    { type: 'multiRead', parts: reads() },
    { type: 'checkWatches', path: path(), ...watcher() },
    {
      type: 'getSubtree',
      path: path(),
      ...some({ pageSize: pick([1, -1, 2 ** 31 - 1], 1) }),
      ...some({ pageToken: filled() }),
      ...some({ withoutData: true }),
      ...some({ maxDepth: pick([1, -1, 2 ** 31 - 1], 1) }),
    },
  ];
  const readResults = (): ReadPartSuccess[] => [
    { type: 'exists', stat: stat() },
    { type: 'getData', data: bytes(), stat: stat(), ...noData() },
    {
      type: 'getChildren',
      children: ['a', '', path()],
      stat: stat(),
      ...some({ entries: [{ name: path(), stat: boolean() ? stat() : null, data: bytes(), ...noData() }] }),
      ...some({ nextPageToken: filled() }),
    },
  ];
  const resultExamples = (): OperationResult[] => [
    { type: 'create', path: path(), stat: stat() },
    { type: 'delete', ...some({ deleted: 1 + below(100_000) }) },
    { type: 'setData', stat: stat() },
    {
      type: 'multi',
      results: [
        { code: 0, result: { type: 'create', path: path(), stat: stat() } },
        { code: 0, result: { type: 'delete', ...some({ deleted: 7 }) } },
        { code: 0, result: { type: 'setData', stat: stat() } },
        { code: 0, result: null },
        { code: -2, result: null },
        ...readResults().map((result) => ({ code: 0, result })),
      ],
    },
    ...(['close', 'setQuota', 'removeQuota', 'addAuth', 'sync'] as const).map((type) => ({ type })),
    ...(['addWatch', 'removeWatches', 'setWatches', 'checkWatches'] as const).map((type) => ({ type })),
    { type: 'setAcl', stat: stat() },
    { type: 'advanceSequence', stat: stat() },
    { type: 'getAcl', acl: acls(), stat: stat() },
    { type: 'getAllChildrenNumber', count: id() },
    { type: 'getEphemerals', paths: [path(), '', path()] },
    { type: 'whoAmI', identities: [identity(), identity()] },
    { type: 'listQuotas', quotas: [{ path: path(), quota: quota(), count: limit(), bytes: id() }] },
    { type: 'put', stat: stat(), created: boolean() },
    ...readResults(),
    { type: 'multiRead', results: [{ code: -101, result: null }, ...readResults().map((result) => ({ code: 0, result }))] },
    {
      type: 'getSubtree',
      nodes: [
        { path: path(), data: bytes(), stat: stat(), ...noData() },
        { path: path(), data: new Uint8Array(0), stat: null, unreadable: true },
      ],
      ...some({ nextPageToken: filled() }),
      cursor: filled(),
    },
  ];
  const operations = (): Operation[] => completed(operationExamples());
  const results = (): OperationResult[] => completed(resultExamples());
  return { id, int32, bytes, path, below, boolean, operations, results, random };
}
