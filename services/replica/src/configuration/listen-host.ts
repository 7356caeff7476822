import { BlockList, createServer, isIP } from 'node:net';

/** The dual-stack wildcard address, which accepts both IPv6 and IPv4 connections. */
const ANY_ADDRESS = '::';
const ANY_IPV4_ADDRESS = '0.0.0.0';

const loopback = new BlockList();
loopback.addSubnet('127.0.0.0', 8);
loopback.addAddress('::1', 'ipv6');

export function isLoopback(listenHost: string): boolean {
  const host = listenHost.replace(/^\[(.*)\]$/, '$1');
  const version = isIP(host);
  return version === 0 ? host === 'localhost' : loopback.check(host, version === 6 ? 'ipv6' : 'ipv4');
}

/** Returns the default of `--listen-host`: loopback if the replica's own member address is on loopback, and otherwise all interfaces. */
export function defaultListenHost(ownAddress: string): string {
  const host = ownAddress.slice(0, ownAddress.lastIndexOf(':'));
  if (host === '[::1]') return '::1';
  return host === 'localhost' || host.startsWith('127.') ? '127.0.0.1' : ANY_ADDRESS;
}

/** Returns the address to bind for `--listen-host`, without brackets. The wildcard falls back to IPv4 if the system has no IPv6. */
export async function usableHost(host: string): Promise<string> {
  const name = host.replace(/^\[(.*)\]$/, '$1');
  return name === ANY_ADDRESS && !(await isUsable(name)) ? ANY_IPV4_ADDRESS : name;
}

/**
 * Returns true if the process can listen on the address. The check binds an ephemeral port, so that it cannot fail because of a port
 * conflict.
 */
function isUsable(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(0, host, () => server.close(() => resolve(true)));
  });
}
