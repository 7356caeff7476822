import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import type { Logger } from '../telemetry';
import { RefusalLog } from './refusal-log';

type Shares = Readonly<Record<'client' | 'peer' | 'http', number>>;

/** Divides the open-file limit between the listeners, leaving a reserve for RocksDB, Node and outgoing connections. */
export function sharesOf(limit: number): Shares {
  const peer = partOf(limit, 16, 32, 1_000);
  const http = partOf(limit, 32, 8, 1_000);
  return { client: Math.max(1, limit - reserveOf(limit) - peer - http), peer, http };
}

function reserveOf(limit: number): number {
  return Math.min(Math.floor(limit / 2), partOf(limit, 8, 256, 4_096));
}

function partOf(limit: number, divisor: number, min: number, max: number): number {
  return Math.floor(Math.min(max, Math.max(min, limit / divisor)));
}

/**
 * Counts accepted connections against the share of the open-file limit that is assigned to their listener. The gRPC and ZooKeeper ports
 * both use the client share.
 */
export class OpenFiles {
  readonly shares: Shares;
  /**
   * RocksDB's `maxOpenFiles`. The log store and the snapshot store each get a quarter of the reserved file descriptors. Log segments,
   * Node.js and outgoing connections use the rest.
   */
  readonly filesPerStore: number;
  /** Receives a warning about refused connections, at most once a minute. */
  logger: Pick<Logger, 'log'> | null = null;
  private readonly log = new RefusalLog({ log: (...entry) => this.logger?.log(...entry) });
  private readonly used = { client: 0, peer: 0, http: 0 };

  constructor(readonly limit: number) {
    this.shares = sharesOf(limit);
    this.filesPerStore = partOf(reserveOf(limit), 4, 20, 1_000);
  }

  /**
   * Counts the socket against the given share of the open-file limit until the socket closes. If the share is used up, destroys the socket
   * and returns false.
   */
  admit(share: keyof Shares, socket: Socket): boolean {
    if (this.used[share] >= this.shares[share]) {
      socket.destroy();
      const message = `refusing ${share} connections because of the open-file limit; raise the limit (ulimit -n, or LimitNOFILE in systemd)`;
      this.log.warn(message, { openFileLimit: this.limit, allowed: this.shares[share] });
      return false;
    }
    this.used[share] += 1;
    socket.once('close', () => (this.used[share] -= 1));
    return true;
  }
}

/** Returns the process's open-file limit, or Infinity if the limit cannot be read, as on systems other than Linux. */
function openFileLimit(): number {
  try {
    return Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}

/** A single shared instance, because the open-file limit applies to the whole process. */
export const openFiles = new OpenFiles(openFileLimit());

/** The client connections that are enough for a replica that only its own machine can reach, as with `grove start`. */
const LOCAL_CONNECTIONS = 500;

/** Warns if the open-file limit allows fewer client connections than the replica needs. Each worker process has its own limit. */
export function logConnectionCap(
  client: { readonly connectionsMax: number; readonly workers: number },
  isLocal: boolean,
  logger: Pick<Logger, 'log'>,
  { shares, limit } = openFiles,
): void {
  const allowed = shares.client * Math.max(1, client.workers);
  if (allowed >= client.connectionsMax || (isLocal && allowed >= LOCAL_CONNECTIONS)) return;
  logger.log(
    'warn',
    'the open-file limit allows fewer connections than --client-connections-max; raise the limit (ulimit -n, LimitNOFILE) to allow more',
    {
      openFileLimit: limit,
      configured: client.connectionsMax,
      allowed,
    },
  );
}
