/** The messages of the driver protocol, which README.md specifies. */

export interface Stat {
  readonly czxid: number;
  readonly mzxid: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  readonly kind: NodeKind;
  readonly ownerSessionId: number;
  readonly dataLength: number;
  readonly numChildren: number;
}

export type NodeKind = 'persistent' | 'ephemeral' | 'container' | 'ttl';
export type LockKind = 'exclusive' | 'read' | 'write' | 'semaphore' | 'leader';

export interface AclEntry {
  readonly scheme: string;
  readonly id: string;
  readonly permissions: number;
}

export interface ConnectArguments {
  readonly endpoints: readonly string[];
  readonly chroot?: string;
  readonly clientName?: string;
  readonly states?: boolean;
  readonly sessionTimeoutMs?: number;
  retryTimeoutMs?: number;
  readonly allowReadOnly?: boolean;
  readonly connectTimeoutMs?: number;
  readonly clusterId?: string;
  readonly user?: string;
  readonly password?: string;
  readonly token?: string;
  readonly tls?: { readonly caFile: string; readonly certFile?: string; readonly keyFile?: string; readonly serverName?: string };
}

export type MultiPart =
  | { op: 'create'; path: string; data: string; kind?: NodeKind; sequential?: boolean }
  | { op: 'setData'; path: string; data: string; version?: number }
  | { op: 'delete' | 'check'; path: string; version?: number }
  | { op: 'checkNotExists' | 'getData'; path: string };

interface AtPath {
  path: string;
}

interface WithData extends AtPath {
  data: string;
}

interface Read extends AtPath {
  linearizable?: boolean;
  minZxid?: number;
}

export interface LockRequest extends AtPath {
  kind?: LockKind;
  permits?: number;
  data?: string;
  naming?: 'kazoo';
  waitMs?: number;
}

interface TakeRequest extends AtPath {
  maxAttempts?: number;
  processingTimeoutMs?: number;
}

export type PipelinedOperation = { timeoutMs?: number; unobserved?: boolean } & (
  | ({ op: 'getData' | 'exists'; linearizable?: boolean } & AtPath)
  | ({ op: 'create' | 'put' } & WithData)
  | ({ op: 'setData'; version?: number } & WithData)
  | ({ op: 'delete' } & AtPath)
  | ({ op: 'multi'; parts: MultiPart[] } & AtPath)
);

/** The outcome of a pipelined operation, and what the watch and the cache showed when the client delivered it. */
export interface PipelineOutcome {
  readonly result?: { readonly data?: string; readonly stat?: Stat | null; readonly results?: readonly { readonly stat?: Stat }[] };
  readonly error?: ErrorReport;
  readonly events?: readonly Pick<Change, 'path' | 'zxid' | 'data'>[];
  readonly watchError?: ErrorReport;
  readonly cached?: { readonly data: string } | null;
  readonly cacheReloading?: boolean;
}

/** The arguments and the result of each operation that takes `client`. */
export interface ClientOperations {
  close: [object, object];
  getData: [Read, { data: string; stat: Stat }];
  exists: [Read, { stat: Stat | null }];
  getChildren: [Read, { children: readonly string[] }];
  getSubtree: [Read & { pageSize?: number }, { nodes: { path: string; data: string; stat: Stat }[]; cursor: string }];
  countDescendants: [Read, { count: number }];
  create: [WithData & { kind?: NodeKind; ttlMs?: number; sequential?: boolean; parents?: boolean; acl?: AclEntry[] }, AtPath];
  setData: [WithData & { version?: number }, { stat: Stat }];
  put: [WithData & { parents?: boolean; expectedMzxid?: number }, { stat: Stat; created: boolean }];
  increment: [AtPath, { value: number }];
  counterAdd: [AtPath, object];
  delete: [AtPath & { version?: number; subtree?: boolean; breakLocks?: boolean }, object];
  multi: [{ parts: MultiPart[] }, { results: { path?: string; data?: string; stat?: Stat }[] }];
  sync: [AtPath, object];
  getEphemerals: [{ prefix: string }, { paths: readonly string[] }];
  getAcl: [AtPath, { acl: AclEntry[]; stat: Stat }];
  setAcl: [AtPath & { acl: AclEntry[]; aversion?: number }, { stat: Stat }];
  whoAmI: [object, { identities: readonly { scheme: string; id: string }[] }];
  setQuota: [AtPath & { countHard?: number; bytesHard?: number }, object];
  listQuotas: [AtPath, { quotas: { path: string; countHard: number; bytesHard: number; count: number; bytes: number }[] }];
  removeQuota: [AtPath, object];
  pipeline: [
    { operations: PipelinedOperation[]; watch?: number; cache?: number; tasks?: boolean; close?: boolean },
    { outcomes: PipelineOutcome[]; closeError?: ErrorReport },
  ];
  watch: [AtPath & { recursive?: boolean; cursor?: string; resume?: boolean; unattended?: boolean }, object];
  polledWatch: [AtPath, object];
  cache: [AtPath & { snapshots?: boolean }, object];
  discover: [AtPath, object];
  lock: [LockRequest, { token: number; znode: string }];
  nestedLock: [{ outer: LockRequest; inner: LockRequest; afterRelease?: boolean }, object];
  leader: [AtPath, { leader: { data: string; token: number } | null }];
  lead: [WithData & { lingerMs?: number }, object];
  observeLeader: [AtPath, object];
  contend: [AtPath & { waiters: number }, { acquired: number; overlaps: number }];
  register: [WithData, object];
  queuePut: [WithData & { priority?: number; delayMs?: number }, object];
  queueTake: [TakeRequest, { data: string; attempt: number }];
  queueWork: [TakeRequest & { concurrency: number; stopTimeoutMs: number }, object];
  stopWork: [object, object];
  barrierCreate: [AtPath, object];
  barrierRemove: [AtPath, object];
  barrierWait: [AtPath, object];
  doubleBarrier: [AtPath & { count: number }, object];
}

/** The result of each operation that takes `handle`. */
export interface HandleResults {
  cached: { nodes: Record<string, string> };
  instances: { instances: string[] };
  inspect: { live?: boolean; error: ErrorReport | null; data?: string | null };
  lookUp: { found: number };
  held: { held: boolean; token: number };
  update: object;
  stop: object;
  release: object;
  reject: object;
  handBack: object;
  cancelTake: object;
}

export interface ErrorReport {
  readonly name: string;
  readonly message: string;
  readonly path?: string;
  readonly part?: number;
}

export interface Change {
  readonly event: 'change';
  readonly type: 'created' | 'changed' | 'deleted' | 'children';
  readonly path: string;
  readonly zxid: number;
  readonly data: string;
  readonly cursor: string;
}

export type Notification =
  | Change
  | { readonly event: 'cacheChange'; readonly path: string; readonly data: string | null; readonly nodes?: Record<string, string> }
  | { readonly event: 'state'; readonly state: string }
  | { readonly event: 'leading'; readonly token: number }
  | { readonly event: 'leader'; readonly leader: { readonly data: string; readonly token: number } | null }
  | { readonly event: 'job'; readonly data: string; readonly attempt: number }
  | { readonly event: 'failed'; readonly error: ErrorReport }
  | { readonly event: 'lost' | 'ended' | 'sessionLost' | 'held' | 'interrupted' | 'workError' | 'workEnded' };
