import { isMasked, type Acl, type ImportedZnode } from '@grove/wire';
import type { ZooKeeperAcl, ZooKeeperStat } from '@grove/zookeeper-wire';
import type { Terminal } from '../context';
import type { Content } from '../source/selection';
import { counted } from '../wording';
import type { PortAccess } from './port-access';
import { OtherTree, mayBeDeleted, read, statOf, type PortSession } from './port-reads';
import { withPortSession } from './port-session';

/** Each znode takes two requests, which stays well below ZooKeeper's globalOutstandingLimit of 1,000. */
const WINDOW_ZNODES = 128;
const WINDOW_BYTES = 16 * 1024 * 1024;
const EXAMPLES_MAX = 100;
const ALL_PERMISSIONS = 31;
const OPEN_ACL: readonly Acl[] = [{ rights: ALL_PERMISSIONS, identity: { scheme: 'world', id: 'anyone' } }];
/** Each system keeps its own membership in this znode. */
const CONFIG_PATH = '/zookeeper/config';
/** Each server computes the data of these znodes without a transaction. */
const QUOTA_STATS = /^\/zookeeper\/quota\/.+\/zookeeper_stats$/s;

export interface PortComparison {
  /** The address of the server that was read. */
  readonly server: string;
  znodes: number;
  /** The znodes that ZooKeeper has changed or deleted since the zxid. Their other fields were compared. */
  changed: number;
  /** The znodes whose data, ACL or children ZooKeeper did not show to this client. */
  unreadable: number;
  differences: number;
  readonly examples: { readonly subject: string; readonly message: string }[];
}

export interface PortComparisonDeps {
  readonly access: PortAccess;
  readonly terminal: Pick<Terminal, 'startProgress'>;
  readonly signal: AbortSignal;
  /** The number of znodes, for the progress line. */
  readonly total?: number;
  /**
   * Reads ZooKeeper's logs to their end, and returns the state there. It is called after `content` has been read, so it may change
   * `content`. A deletion or an ACL change leaves no zxid on its znode, so only the logs can confirm one. Without this function, a changed
   * parent or a higher ACL version is accepted as evidence.
   */
  readonly catchUp?: () => Promise<Content>;
}

/**
 * Compares `content`, which is exact up to `zxid`, with what a client reads from a running ZooKeeper. It shares no code with the parser of
 * ZooKeeper's files. ZooKeeper may accept writes meanwhile: a field that it has changed since `zxid` is no difference.
 *
 * @throws PortUnusable
 */
export function compareThroughPort(content: Content, zxid: number, deps: PortComparisonDeps): Promise<PortComparison> {
  // After `catchUp` has begun, `content` may no longer be exact, so no other server can be tried.
  let lost: Error | null = null;
  return withPortSession(content, zxid, deps.access, deps.signal, async (session) => {
    if (lost !== null) throw lost;
    const comparer = new PortComparer(session, content, zxid);
    await comparer.compareAll(deps);
    if (deps.catchUp === undefined) return comparer.result;
    const later = await deps.catchUp();
    // A restored copy of the ensemble has the same znodes, but does not log to these files.
    if (deps.access.logsSessions && later.sessions().every(({ id }) => id !== session.sessionId)) {
      lost = new OtherTree(session, 'or the files are copies, because its sessions do not appear in the logs');
      throw lost;
    }
    comparer.recheck(later);
    return comparer.result;
  });
}

/** Returns the sentences that describe the result. */
export function describePortComparison({ server, znodes, changed, unreadable, differences }: PortComparison): string {
  const verdict = differences === 0 ? 'no differences' : counted(differences, 'difference');
  const text = `Compared ${counted(znodes, 'znode')} through ZooKeeper's client port at ${server} (${changed} changed meanwhile): ${verdict}.`;
  if (unreadable === 0) return text;
  return `${text} ${counted(unreadable, 'znode')} could not be read completely (NOAUTH); to include them, authenticate as ZooKeeper's superuser.`;
}

/** A znode that ZooKeeper has apparently deleted, or whose ACL it has apparently changed, since the zxid. */
interface Suspect {
  readonly path: string;
  readonly czxid: number;
  /** Null if the znode is gone. */
  readonly aversion: number | null;
}

class PortComparer {
  readonly result: PortComparison;
  private readonly suspects: Suspect[] = [];

  constructor(
    private readonly session: PortSession,
    private readonly content: Content,
    private readonly zxid: number,
  ) {
    this.result = { server: session.server, znodes: 0, changed: 0, unreadable: 0, differences: 0, examples: [] };
  }

  async compareAll({ terminal, signal, total }: PortComparisonDeps): Promise<void> {
    const progress = terminal.startProgress("comparing through ZooKeeper's client port:", total === undefined ? {} : { total });
    const window: { readonly done: Promise<void>; readonly bytes: number }[] = [];
    let bytes = 0;
    for (const znode of this.content.znodes()) {
      if (znode.path === CONFIG_PATH) continue;
      const entry = { done: this.compare(znode), bytes: znode.data?.length ?? 0 };
      // A failure is reported when its turn comes.
      entry.done.catch(() => undefined);
      window.push(entry);
      bytes += entry.bytes;
      while (window.length >= WINDOW_ZNODES || bytes > WINDOW_BYTES) {
        const oldest = window.shift();
        bytes -= oldest?.bytes ?? 0;
        await oldest?.done;
      }
      progress.reach(++this.result.znodes);
      signal.throwIfAborted();
    }
    await Promise.all(window.map(({ done }) => done));
    progress.end();
  }

  /** @param later A state that includes every transaction that the reads have seen. */
  recheck(later: Content): void {
    for (const { path, czxid, aversion } of this.suspects) {
      const znode = later.znode(path);
      if (znode?.czxid !== czxid) continue;
      if (aversion === null) this.differ(path, 'missing in ZooKeeper, whose logs do not delete it');
      else if (znode.aversion < aversion) this.differ(path, `aversion is ${aversion} in ZooKeeper and ${znode.aversion} in Grove`);
    }
  }

  private async compare(znode: ImportedZnode): Promise<void> {
    const { session, zxid, result } = this;
    const { path, czxid } = znode;
    const [data, acl] = await Promise.all([read(session, 'getData', path), read(session, 'getAcl', path)]);
    // Older releases show the Stat to everyone.
    const stat = data === 'unreadable' ? await statOf(session, path) : (data?.stat ?? null);
    if (stat === 'unreadable') {
      result.unreadable += 1;
      return;
    }
    if (stat === null || stat.czxid > zxid) {
      if (stat === null && !(await mayBeDeleted(session, path, zxid))) this.differ(path, 'missing in ZooKeeper');
      else {
        this.suspects.push({ path, czxid, aversion: null });
        result.changed += 1;
      }
      return;
    }
    const faults = statFaults(znode, stat, zxid);
    let isChanged = stat.mzxid > zxid || stat.pzxid > zxid;
    let isComplete = data !== 'unreadable' && acl !== 'unreadable';
    if (data !== null && data !== 'unreadable' && stat.mzxid <= zxid && !QUOTA_STATS.test(path) && !isSameData(data.data, znode.data))
      faults.push('the data differs');
    const withAcl = acl !== null && acl !== 'unreadable' && acl.stat.czxid === stat.czxid ? acl : null;
    const { aversion } = withAcl?.stat ?? stat;
    if (aversion > znode.aversion) {
      this.suspects.push({ path, czxid, aversion });
      isChanged = true;
    } else if (aversion < znode.aversion) faults.push(`aversion is ${aversion} in ZooKeeper and ${znode.aversion} in Grove`);
    else if (withAcl !== null) {
      if (!isSameAcl(withAcl.acl, znode.acl)) faults.push('the ACL differs');
      isComplete &&= !withAcl.acl.some((identity) => isMasked({ identity }));
    }
    if (faults.length > 0) this.differ(path, faults.join('; '));
    if (isChanged) result.changed += 1;
    if (!isComplete) result.unreadable += 1;
    if (stat.numChildren > 0 && data !== 'unreadable') await this.findExtraChildren(path);
  }

  /** The children that ZooKeeper lacks are found when their own turn comes. */
  private async findExtraChildren(parent: string): Promise<void> {
    const { session, zxid } = this;
    const listing = await read(session, 'getChildren2', parent);
    if (listing === null || listing === 'unreadable') return;
    const paths = listing.children.map((name) => `${parent === '/' ? '' : parent}/${name}`);
    const extra = paths.filter((path) => path !== CONFIG_PATH && this.content.znode(path) === null);
    const check = async (path: string): Promise<void> => {
      const stat = listing.stat.pzxid <= zxid ? listing.stat : await statOf(session, path);
      if (stat === 'unreadable') this.result.unreadable += 1;
      else if (stat !== null && stat.czxid <= zxid) this.differ(path, 'missing in Grove');
    };
    for (let at = 0; at < extra.length; at += WINDOW_ZNODES) await Promise.all(extra.slice(at, at + WINDOW_ZNODES).map(check));
  }

  private differ(subject: string, message: string): void {
    if (this.result.differences++ < EXAMPLES_MAX) this.result.examples.push({ subject, message });
  }
}

/** Compares the fields that no transaction after `zxid` has written. */
function statFaults(znode: ImportedZnode, stat: ZooKeeperStat, zxid: number): string[] {
  const faults: string[] = [];
  const check = <T extends number | string>(field: string, inZooKeeper: T, inGrove: T): void => {
    if (inZooKeeper !== inGrove) faults.push(`${field} is ${inZooKeeper} in ZooKeeper and ${inGrove} in Grove`);
  };
  const ownerText = (id: number | bigint): string => `0x${BigInt.asUintN(64, BigInt(id)).toString(16)}`;
  check('czxid', stat.czxid, znode.czxid);
  check('ctime', stat.ctimeMs, znode.ctimeMs);
  check('ephemeralOwner', ownerText(stat.ephemeralOwner), ownerText(znode.owner));
  if (stat.mzxid <= zxid) {
    check('mzxid', stat.mzxid, znode.mzxid);
    check('mtime', stat.mtimeMs, znode.mtimeMs);
    check('version', stat.version, znode.version);
    if (!QUOTA_STATS.test(znode.path)) check('dataLength', stat.dataLength, znode.data?.length ?? 0);
  }
  if (stat.pzxid <= zxid) {
    check('pzxid', stat.pzxid, znode.pzxid);
    // A client sees the creations plus the deletions.
    check('cversion', stat.cversion, (2 * znode.creations - stat.numChildren) | 0);
  }
  return faults;
}

function isSameData(one: Uint8Array | null, other: Uint8Array | null): boolean {
  return one === null || other === null ? one === other : Buffer.compare(one, other) === 0;
}

function isSameAcl(inZooKeeper: readonly ZooKeeperAcl[], stored: readonly Acl[]): boolean {
  const inGrove = stored.length === 0 ? OPEN_ACL : stored;
  return (
    inZooKeeper.length === inGrove.length &&
    inGrove.every(({ rights, identity: { scheme, id } }, at) => {
      const entry = inZooKeeper[at];
      if (entry?.scheme !== scheme || ((entry.rights ^ rights) & ALL_PERMISSIONS) !== 0) return false;
      return entry.id === (isMasked({ identity: entry }) ? id.replace(/:.*/s, ':x') : id);
    })
  );
}
