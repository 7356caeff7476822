/**
 * The kind of a lock node. `instance` is a service registration: it is listed with the lock nodes, but never waits or blocks other nodes.
 */
export type LockKind = 'exclusive' | 'read' | 'write' | 'semaphore' | 'instance';

/** An ephemeral sequential child of a lock path, created by Grove, Curator or kazoo. */
export interface LockNode {
  readonly name: string;
  readonly kind: LockKind;
  /** The number of permits if this is a semaphore node, and 1 for other kinds of lock node. */
  readonly permits: number;
  /** The sequence number that the parent znode assigned to this node. It is an int32 and can wrap around. */
  readonly sequence: number;
  /**
   * True if the node's name follows the convention of kazoo, the Python ZooKeeper client. kazoo uses the same name for a mutex and for the
   * writer of a read-write lock.
   */
  readonly isKazoo: boolean;
  /** True if the node belongs to Curator's LeaderLatch. */
  readonly isLatch: boolean;
}

/**
 * The part of a node's name that identifies its kind. The tags for locks match those of Curator's InterProcessMutex and
 * InterProcessReadWriteLock.
 */
const TAGS = { exclusive: 'lock-', read: '__READ__', write: '__WRIT__', instance: 'instance-' } as const;

/** kazoo has no separate tag for a writer or for a candidate in an election. */
const KAZOO_TAGS = { exclusive: '__lock__', write: '__lock__', read: '__rlock__' } as const;

const LATCH_TAG = 'latch-';

/**
 * The tag of a candidate in an election, which is an exclusive lock node. Curator's LeaderLatch sorts a path's children by the text after
 * `latch-`. A hyphen sorts before its digits, so a latch that joins the election waits for these candidates.
 */
export const ELECTION_TAG = `${LATCH_TAG}-${TAGS.exclusive}`;

const KINDS: Readonly<Record<string, LockKind>> = {
  [TAGS.exclusive]: 'exclusive',
  [TAGS.read]: 'read',
  [TAGS.write]: 'write',
  [TAGS.instance]: 'instance',
  [LATCH_TAG]: 'exclusive',
  [KAZOO_TAGS.exclusive]: 'exclusive',
  [KAZOO_TAGS.read]: 'read',
};

/**
 * Matches the end of a lock node's name. The sequence number has at least ten characters, including any sign; it wraps from 2,147,483,647
 * to -2,147,483,648.
 */
const NAME = new RegExp(`(${Object.keys(KINDS).join('|')}|permits-(\\d{1,10})-)(-\\d{9,10}|\\d{10})$`);

/** Returns the part of a lock node's name that precedes its sequence number. */
export function nameTag(kind: LockKind, permits: number, { election = false, kazooNaming = false } = {}): string {
  if (kind === 'semaphore') return `permits-${permits}-`;
  if (kazooNaming && kind !== 'instance') return KAZOO_TAGS[kind];
  return kind === 'exclusive' && election ? ELECTION_TAG : TAGS[kind];
}

/** Parses the name of a lock node. Returns null if the name is not a valid lock node name. */
export function parseLockNode(name: string): LockNode | null {
  const match = NAME.exec(name);
  if (match === null) return null;
  const [, tag = '', permits, sequence] = match;
  return {
    name,
    kind: KINDS[tag] ?? 'semaphore',
    permits: Number(permits ?? 1),
    sequence: Number(sequence),
    isKazoo: tag === KAZOO_TAGS.exclusive || tag === KAZOO_TAGS.read,
    isLatch: tag === LATCH_TAG,
  };
}
