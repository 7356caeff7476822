import type { AuthOptions } from '@grove/typescript';
import type { ZooKeeperTls } from './connection';
import type { SaslMechanism } from './sasl';

/** A ZooKeeper ensemble and a subtree in it. */
export interface ZooKeeperAddress {
  readonly servers: readonly { readonly host: string; readonly port: number }[];
  readonly path: string;
}

/** How to connect and authenticate to ZooKeeper. */
export interface ZooKeeperSecurity {
  /** The start of the options' names, for use in messages. */
  readonly prefix: '--from' | '--to';
  readonly auth: readonly AuthOptions[];
  readonly tls: ZooKeeperTls | null;
  readonly sasl: SaslMechanism | null;
}
