import type { DirectoryChange, Fence } from '../../writing/server-directories';
import type { ServerFiles } from '../../server-files';
import type { Address } from '../config/member-address';
import type { Properties, ZooConfig } from '../config/zoo-config';
import type { JaasSection } from './jaas-file';

/** A process that has one of a server's transaction logs open for writing. */
export interface LogWriter {
  readonly pid: number;
  /** ZooKeeper's settings among the process's JVM properties, with the keys of zoo.cfg. */
  readonly properties: Properties;
  /** Absent unless the process has a JAAS file that can be read. */
  readonly jaas?: JaasSection;
}

export type PortState = { readonly state: 'open' | 'refused' } | { readonly state: 'unknown'; readonly reason: string };

/** Access to one ZooKeeper server, from the host that has its files. Every method rejects if that host cannot be reached. */
export interface SourceServer {
  readonly files: ServerFiles;
  /** The HOST of a server that is reached with --via. */
  readonly host?: string;
  /** Null if the server was named by its data directory. */
  readonly config: ZooConfig | null;
  /** Returns the writers that /proc shows. It does not show the processes of other users or other containers. */
  logWriters(): Promise<readonly LogWriter[]>;
  /** Opens a TCP connection and closes it without sending anything. */
  probe(address: Address): Promise<PortState>;
  /** Returns the last zxid of the server at a client port, or null if none serves there. */
  servedZxid(address: Address): Promise<number | null>;
  /** Returns true if ZooKeeper, and not Grove, serves at a client port. */
  servesZooKeeper(address: Address): Promise<boolean>;
  fences(): Promise<Fence[]>;
  /** Returns the cause and the remedy if `apply` would fail. */
  whyUnwritable(): Promise<string | null>;
  /** Changes the server's directories. The source must have been opened with `writes`. */
  apply(change: DirectoryChange): Promise<void>;
  close(): void;
}
