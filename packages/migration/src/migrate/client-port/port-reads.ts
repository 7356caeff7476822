import { ErrorCode, errorName } from '@grove/typescript';
import { parentOf } from '@grove/wire';
import type { ZooKeeperRequest, ZooKeeperResult, ZooKeeperStat } from '@grove/zookeeper-wire';
import { ConnectionLost, type ZooKeeperConnection } from '../../zookeeper-client/connection';

export type PortSession = Pick<ZooKeeperConnection, 'server' | 'sessionId' | 'request'>;

/** Null if the znode does not exist, and `unreadable` if its ACL denies the read. */
export type Read<T> = T | null | 'unreadable';

type ReadType = 'exists' | 'getData' | 'getAcl' | 'getChildren2';

/** Returns the error that makes `withPortSession` give up on this server. */
export function unusable({ server }: PortSession, cause: string): ConnectionLost {
  return new ConnectionLost(`ZooKeeper at ${server}: ${cause}`);
}

/** The server responds, but does not have the expected tree. */
export class OtherTree extends ConnectionLost {
  constructor({ server }: PortSession, evidence: string) {
    super(`ZooKeeper at ${server}: it is another ensemble, ${evidence}`);
  }
}

export async function read<T extends ReadType>(session: PortSession, type: T, path: string): Promise<Read<ZooKeeperResult & { type: T }>> {
  const request: ZooKeeperRequest = type === 'getAcl' ? { type: 'getAcl', path } : { type, path, watch: false };
  const { error, result } = await session.request(request);
  if (error === ErrorCode.NONODE) return null;
  if (error === ErrorCode.NOAUTH) return 'unreadable';
  if (result === null) throw unusable(session, `${type} of ${path} failed with ${errorName(error)}`);
  return result as ZooKeeperResult & { type: T };
}

export async function statOf(session: PortSession, path: string): Promise<Read<ZooKeeperStat>> {
  const found = await read(session, 'exists', path);
  return found === null || found === 'unreadable' ? found : found.stat;
}

/** Returns false if a missing znode cannot have existed at `zxid`, because its closest ancestor has lost no child since then. */
export async function mayBeDeleted(session: PortSession, path: string, zxid: number): Promise<boolean> {
  const parent = parentOf(path);
  const stat = await statOf(session, parent);
  if (stat === null) return parent !== '/' && mayBeDeleted(session, parent, zxid);
  return stat === 'unreadable' || stat.pzxid > zxid;
}
