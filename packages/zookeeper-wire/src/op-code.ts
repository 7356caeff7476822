/** Request types, from ZooKeeper's ZooDefs.OpCode. */
export const OpCode = {
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getAcl: 6,
  setAcl: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  checkWatches: 17,
  removeWatches: 18,
  createContainer: 19,
  deleteContainer: 20,
  createTtl: 21,
  multiRead: 22,
  auth: 100,
  setWatches: 101,
  sasl: 102,
  getEphemerals: 103,
  getAllChildrenNumber: 104,
  setWatches2: 105,
  addWatch: 106,
  whoAmI: 107,
  createSession: -10,
  closeSession: -11,
  /** Not a request type: marks a failed operation in a multi response. */
  error: -1,
} as const;

export type OpCodeName = keyof typeof OpCode;

const nameByNumber: ReadonlyMap<number, OpCodeName> = new Map((Object.keys(OpCode) as OpCodeName[]).map((name) => [OpCode[name], name]));

/** Returns null for an unknown opcode. */
export function opCodeName(number: number): OpCodeName | null {
  return nameByNumber.get(number) ?? null;
}

/** Reserved xids (request IDs) for packets that are not part of the normal request sequence. Ordinary requests have positive xids. */
export const Xid = { notification: -1, ping: -2, auth: -4, setWatches: -8 } as const;

/** Flag values of ZooKeeper's CreateMode. */
export const CreateFlag = {
  persistent: 0,
  ephemeral: 1,
  persistentSequential: 2,
  ephemeralSequential: 3,
  container: 4,
  ttl: 5,
  ttlSequential: 6,
} as const;

/** Values of ZooKeeper's AddWatchMode. */
export const AddWatchMode = { persistent: 0, persistentRecursive: 1 } as const;

/** Values of ZooKeeper's Watcher.WatcherType. */
export const WatcherType = { children: 1, data: 2, any: 3, persistent: 4, persistentRecursive: 5 } as const;

/**
 * Values of ZooKeeper's Watcher.Event.EventType. A server never sends `none`; clients use it internally to report changes of the connection
 * state.
 */
export const EventType = { none: -1, created: 1, deleted: 2, dataChanged: 3, childrenChanged: 4 } as const;

/** The connection state (ZooKeeper's Watcher.Event.KeeperState) that a server sends in every watch event. */
export const SYNC_CONNECTED = 3;
