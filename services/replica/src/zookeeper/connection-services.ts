import type { EngineApi } from '@grove/engine';
import type { TotalBacklog } from '../connections/write-backlog';
import type { KerberosService } from '../kerberos/kerberos-service';
import type { ZooKeeperConnection } from './connection';
import type { IgnoredLock } from './ignored-lock';
import type { ShownSessionIds } from './shown-session-ids';

/** Dependencies shared by all ZooKeeper connections of a replica. */
export interface ConnectionServices {
  readonly engine: EngineApi;
  /** True on `--zookeeper-rehearsal-port`, which serves reads during an import, while ZooKeeper still serves its own sessions. */
  readonly isRehearsal: boolean;
  readonly sessionIds: ShownSessionIds;
  /** Null unless a keytab is configured. */
  readonly kerberos: KerberosService | null;
  /** Logs a refused lock node, whose client only sees an error code. */
  readonly reportIgnoredLock?: (ignored: IgnoredLock, address: string) => void;
  readonly packetBytesMax: number;
  /** Logs a request above the size limit, whose client only sees its connection close. */
  readonly reportOversized?: (bytes: number, address: string) => void;
  /** Logs a client that is refused because it has seen a zxid that the cluster has not reached. */
  readonly reportAhead?: (lastZxidSeen: number, address: string) => void;
  readonly outstandingMax: number;
  /** Time allowed for a new connection to send its connect request. */
  readonly startMs: number;
  readonly unwritten: TotalBacklog;
  /** Total size of partially received packets across all connections. `heldBytesMax` is the limit on this total. */
  readonly held: TotalBacklog;
  readonly heldBytesMax: number;
  nowMs(): number;
  /** Converts the stored data of /zookeeper/config at the given version to the text that clients see. */
  configText(version: number, data: Uint8Array): Uint8Array;
  /** Maximum response size, in bytes. */
  readonly responseBytesMax: number;
  /**
   * True if the operator set `responseBytesMax` to match the clients' buffer size. If false, `responseBytesMax` is derived from how much
   * data the replica can queue for one client.
   */
  readonly knowsClientBuffer: boolean;
  /** Whether writes that exceed a hard quota are rejected. */
  readonly enforcesQuota: boolean;
  /** A function that returns the offset from each member's gRPC port to its ZooKeeper port. The field is null if reconfig is disabled. */
  readonly reconfigDistance: (() => number) | null;
  /** Returns the response to a four-letter-word command, or null if the command is unknown. */
  runFourLetterWord(word: string): string | Promise<string> | null;
  closed(connection: ZooKeeperConnection): void;
}
