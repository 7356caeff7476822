import { isIP } from 'node:net';
import { Chroot } from './session/chroot';

/** Replica addresses as `host:port`, in an array or a comma-separated string. A chroot may follow, as in `a:7411,b:7411/app`. */
export type Endpoints = string | readonly string[];

/** Matches a target in gRPC's own syntax, such as `dns:` or `unix:`. Such a target may contain commas, so it must not be split. */
const GRPC_TARGET = /^(?:dns|unix|unix-abstract|ipv4|ipv6):(?!\d+\s*(?:,|$))\S/;
/** Matches `host` or `host:port`. The port defaults to 443. A bare number is not accepted as a host. */
const ADDRESS = /^(?!\d+$)(?:\[[0-9a-fA-F:.]+(?:%[\w.-]+)?\]|[\p{L}\p{N}_.-]+)(?::(\d{1,5}))?$/u;

/**
 * Splits endpoints into their addresses and their chroot. `chroot` is the option of that name.
 * @throws TypeError if an address or a chroot is malformed, or if there are different chroots.
 * @internal
 */
export function splitEndpoints(
  endpoints: Endpoints,
  chroot?: string | null,
): { readonly endpoints: string[]; readonly chroot: Chroot | null } {
  let found = Chroot.of(chroot);
  const addresses = entriesOf(endpoints).map((entry) => {
    if (GRPC_TARGET.test(entry)) return entry;
    const slash = entry.includes('/') ? entry.indexOf('/') : entry.length;
    const address = entry.slice(0, slash);
    if (!isAddress(address))
      throw new TypeError(`${JSON.stringify(entry)} is not a valid endpoint; use host:port, for example 127.0.0.1:7411`);
    const suffix = Chroot.of(entry.slice(slash));
    if (suffix !== null && found !== null && suffix.path !== found.path)
      throw new TypeError(`the chroot of the endpoint ${entry} conflicts with the chroot ${found.path}; specify only one chroot`);
    found ??= suffix;
    return address;
  });
  return { endpoints: addresses, chroot: found };
}

/** Returns the addresses without their chroot, for calls that concern the cluster rather than its paths. */
export function parseEndpoints(endpoints: Endpoints): string[] {
  return splitEndpoints(endpoints).endpoints;
}

function entriesOf(endpoints: Endpoints): string[] {
  const input: unknown = typeof endpoints === 'string' ? [endpoints] : endpoints;
  if (typeof input !== 'object' || input === null || !(Symbol.iterator in input)) {
    throw new TypeError("endpoints must be a string or an array, such as 'host:port,host:port'");
  }
  return [...(input as Iterable<unknown>)].flatMap((entry) => {
    if (typeof entry !== 'string') throw new TypeError(`an endpoint has type ${typeof entry}; pass 'host:port'`);
    if (GRPC_TARGET.test(entry.trim())) return [entry.trim()];
    const addresses = entry.split(',').map((address) => address.trim());
    return addresses.filter((address) => address !== '');
  });
}

/** Like `parseEndpoints`, for a call that is addressed to one replica. */
export function parseEndpoint(endpoint: string): string {
  const [address, ...others] = parseEndpoints(endpoint);
  if (address === undefined || others.length > 0)
    throw new TypeError(`expected one endpoint, not ${JSON.stringify(endpoint)}; pass 'host:port'`);
  return address;
}

/** Returns the name to look up for a valid endpoint, or null for an IP address or a target in gRPC's own syntax. */
export function hostnameOf(endpoint: string): string | null {
  const host = endpoint.replace(/(:\d+)?(\/.*)?$/, '');
  return GRPC_TARGET.test(endpoint) || host.startsWith('[') || isIP(host) !== 0 ? null : host;
}

function isAddress(address: string): boolean {
  const match = ADDRESS.exec(address);
  const port = Number(match?.[1] ?? 443);
  return match !== null && port >= 1 && port <= 65_535;
}
