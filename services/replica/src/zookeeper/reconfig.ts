import { encodeUtf8, type MemberAddress, type Membership, type MembershipChange } from '@grove/wire';
import { newStat, writeReply, type JuteWriter } from '@grove/zookeeper-wire';
import { zooKeeperConfig, type Members } from './config-text';

/** A reconfig request, with the fields of ZooKeeper's ReconfigRequest. */
export interface Reconfig {
  readonly joining: string | null;
  readonly leaving: string | null;
  /** The complete new member list, as an alternative to `joining` and `leaving`. */
  readonly members: string | null;
  /** The expected configuration version, or -1 for any. */
  readonly configId: bigint;
}

/** Matches `server.N=host:peerPort:electionPort[:role];[host:]clientPort`. */
const SERVER = /^server\.([0-9]{1,9})\s*=\s*(HOST):([0-9]+):[0-9]+(?::([a-z]+))?;(?:(HOST):)?([0-9]+)$/;
const server = new RegExp(SERVER.source.replaceAll('HOST', '\\[[0-9a-fA-F:.]+\\]|[^\\s:;|=\\[\\]]+'));
/**
 * A placeholder for changes that ZooKeeper supports but Grove does not: a complete member list that creates observers, or a member with
 * several addresses. The placeholder asks to remove a nonexistent replica, so the engine first checks permissions and then rejects the
 * change with BADARGUMENTS. This preserves ZooKeeper's order of checks.
 */
export const UNSUPPORTED_CHANGE: MembershipChange = { version: null, joining: [], leaving: [999_999_999], members: null };
const ANY_HOST: ReadonlySet<string> = new Set(['0.0.0.0', '[::]', '[0:0:0:0:0:0:0:0]']);

/**
 * Converts a reconfig request to a membership change. Returns an error message if the request is malformed and ZooKeeper would reject it
 * too.
 * Each member's gRPC port is its ZooKeeper port minus `distance`, as in /zookeeper/config. Election ports are ignored. `present` lists the
 * current members. A complete member list may mark a current non-voter as an observer, because /zookeeper/config shows non-voters as
 * observers.
 */
export function membershipChangeOf(reconfig: Reconfig, distance: number, present: Members): MembershipChange | string {
  const { configId } = reconfig;
  // Map an out-of-range version to -2, which matches no configuration version and so makes the version check fail.
  const version = configId === -1n ? null : configId < 0n || configId > BigInt(Number.MAX_SAFE_INTEGER) ? -2 : Number(configId);
  const members =
    reconfig.members === null
      ? []
      : membersOf(
          parts(reconfig.members).filter((part) => !part.startsWith('version=')),
          distance,
          new Set(present.filter(({ voter }) => !voter).map(({ id }) => id)),
        );
  if (members === null) return UNSUPPORTED_CHANGE;
  if (typeof members === 'string') return members;
  if (reconfig.members !== null) return members.length === 0 ? 'no members' : { version, joining: [], leaving: [], members };
  const added = parts(reconfig.joining ?? '');
  const joining = membersOf(
    added.filter((part) => !isObserver(part)),
    distance,
    null,
  );
  const observing = membersOf(added.filter(isObserver), distance, null);
  if (joining === null || observing === null) return UNSUPPORTED_CHANGE;
  if (typeof joining === 'string') return joining;
  if (typeof observing === 'string') return observing;
  const leaving: number[] = [];
  for (const part of parts(reconfig.leaving ?? '')) {
    if (!/^[0-9]{1,9}$/.test(part)) return `'${part.slice(0, 300)}' is not a server ID`;
    leaving.push(Number(part));
  }
  return { version, joining, leaving, members: null, ...(observing.length === 0 ? {} : { observing }) };
}

/**
 * Writes the reply to a reconfig request, using the membership that resulted from the request. Used if this replica's own /zookeeper/config
 * will not reflect the change.
 */
export function writeChange(writer: JuteWriter, xid: number, { members, version }: Membership, distance: number): void {
  const present = members.map(({ replica, ...member }) => ({ id: replica, ...member }));
  const data = encodeUtf8(zooKeeperConfig(present, version, distance));
  const stat = { ...newStat(), mzxid: version, dataLength: data.length };
  writeReply(writer, { xid, zxid: version, error: 0 }, { type: 'reconfig', data, stat });
}

function parts(list: string): string[] {
  return list
    .split(/[,\n]/)
    .map((part) => part.trim())
    .filter((part) => part !== '');
}

function isObserver(part: string): boolean {
  return server.exec(part)?.[4] === 'observer';
}

/**
 * Parses the `server.N=…` entries of a reconfig request. Returns an error message if the entries are malformed, or null if Grove does not
 * support them. `observers` lists the IDs that may be observers; if it is null, any member may be an observer.
 */
function membersOf(
  specifications: readonly string[],
  distance: number,
  observers: ReadonlySet<number> | null,
): MemberAddress[] | string | null {
  const members: MemberAddress[] = [];
  for (const text of specifications) {
    if (text.includes('|')) return null;
    const [, number = '', host = '', peerPort = '', role = 'participant', clientHost = host, clientPort = ''] = server.exec(text) ?? [];
    if (number === '')
      return `invalid server specification '${text.slice(0, 300)}'; expected server.N=host:port:port[:role];[host:]port, with one peer address and one client address`;
    if (role !== 'participant' && role !== 'observer') return `server.${number}: '${role}' is not a valid role`;
    if (role === 'observer' && observers?.has(Number(number)) === false) return null;
    members.push({
      replica: Number(number),
      peerAddress: `${host}:${peerPort}`,
      clientAddress: `${ANY_HOST.has(clientHost) ? host : clientHost}:${Number(clientPort) - distance}`,
    });
  }
  return members;
}
