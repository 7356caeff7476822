import { isReserved } from '@grove/subtree';
import { usageError } from '../errors/cli-error';

const DEFAULT_PORT = 2181;

/** A ZooKeeper ensemble and a subtree in it. */
export interface ZooKeeperAddress {
  readonly servers: readonly { readonly host: string; readonly port: number }[];
  readonly path: string;
}

/** Parses `zookeeper://HOST[:PORT],…/PATH`. IPv6 addresses go in brackets. The path defaults to `/`. */
export function parseZooKeeperAddress(text: string): ZooKeeperAddress {
  const [, servers, path = '/'] = /^zookeeper:\/\/([^/]+)(\/.*)?$/s.exec(text) ?? [];
  if (servers === undefined) throw usageError(`invalid ZooKeeper URL "${text}"; expected zookeeper://HOST:PORT,HOST:PORT/PATH`);
  if (servers.includes('@')) throw usageError('the URL must not contain credentials; use --from-auth or --to-auth');
  if (path.length > 1 && path.endsWith('/')) throw usageError(`invalid ZooKeeper URL "${text}": the path must not end with /`);
  if (isReserved(path)) throw usageError(`${path} is reserved by ZooKeeper and cannot be copied`);
  return { servers: servers.split(',').map((server) => parseServer(server.trim())), path };
}

export function parseServer(text: string): { readonly host: string; readonly port: number } {
  const [, bracketed, plain, digits] = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits ?? DEFAULT_PORT);
  if (host === undefined || port < 1 || port > 65_535)
    throw usageError(`invalid server "${text}"; expected HOST:PORT (for example 127.0.0.1:2181)`);
  return { host, port };
}

/** Returns true for the /zookeeper subtree, which both ZooKeeper and Grove reserve. */
