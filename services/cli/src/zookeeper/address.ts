import { isIPv6 } from 'node:net';
import type { ZooKeeperAddress } from '@grove/migration/zookeeper-client/access';
import { isReserved } from '@grove/subtree';
import { usageError } from '../errors/cli-error';

const DEFAULT_PORT = 2181;
const EXPECTED = 'expected zookeeper://HOST:PORT,HOST:PORT/PATH';

/** Parses the source or target of a copy. Requires `zookeeper://` or a port, so that a directory is not mistaken for a host. */
export function parseZooKeeperAddress(text: string): ZooKeeperAddress {
  const address = parseConnectString(text);
  if (!/^[^/]*:/.test(text)) throw invalid(text, EXPECTED);
  if (isReserved(address.path)) throw usageError(`${address.path} is reserved by ZooKeeper and cannot be copied`);
  return address;
}

/**
 * Parses `[zookeeper://]HOST[:PORT],…[/PATH]`. Like ZooKeeper's ConnectStringParser, ignores empty entries and whitespace around entries,
 * and treats a trailing space as part of the path.
 */
export function parseConnectString(text: string): ZooKeeperAddress {
  const [, scheme = 'zookeeper', list = '', path = '/'] = /^\s*(?:(\w+):\/\/)?([^/]*)(\/.*?)?[\r\n]*$/s.exec(text) ?? [];
  if (list.includes('@')) throw usageError('the URL must not contain credentials; use --from-auth or --to-auth');
  const servers = list.split(',').flatMap((server) => server.trim() || []);
  if (scheme.toLowerCase() !== 'zookeeper' || servers.length === 0) throw invalid(text, EXPECTED);
  if (path.length > 1 && path.endsWith('/')) throw invalid(text, 'the path must not end with /');
  if (/\/\/|\/\.\.?(\/|$)|\p{Cc}/u.test(path))
    throw invalid(text, 'the path must not contain //, control characters, or . or .. as a name');
  return { servers: servers.map(parseServer), path };
}

/** The last colon outside brackets starts the port, so an IPv6 address needs brackets only if it has no port. */
export function parseServer(text: string): ZooKeeperAddress['servers'][number] {
  const [, bracketed, plain, digits = ''] = /^(?:\[(.+)\]|(.+?))(?::(\d*))?$/.exec(text) ?? [];
  const host = bracketed ?? plain ?? '';
  const port = digits === '' ? DEFAULT_PORT : Number(digits);
  if (!(isIPv6(host) || /^[^:;[\]"'\s]+$/.test(host)) || port < 1 || port > 65_535)
    throw usageError(
      `invalid server "${text}"; expected HOST:PORT (for example 127.0.0.1:2181 or [::1]:2181), with commas between servers`,
    );
  return { host, port };
}

function invalid(text: string, remedy: string): Error {
  return usageError(`invalid ZooKeeper URL "${text}"; ${remedy}`);
}
