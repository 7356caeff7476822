import { isIP } from 'node:net';

/** Replica addresses as `host:port`, in an array or a comma-separated string. */
export type Endpoints = string | readonly string[];

/** Matches a target in gRPC's own syntax, such as `dns:` or `unix:`. Such a target may contain commas, so it must not be split. */
const GRPC_TARGET = /^(?:dns|unix|unix-abstract|ipv4|ipv6):(?!\d+\s*(?:,|$))\S/;
/** Matches `host` or `host:port`. The port defaults to 443. A bare number is not accepted as a host. */
const ADDRESS = /^(?!\d+$)(?:\[[0-9a-fA-F:.]+(?:%[\w.-]+)?\]|[\p{L}\p{N}_.-]+)(?::(\d{1,5}))?$/u;

/** Splits, trims and validates addresses. Throws a TypeError if an address is malformed. */
export function parseEndpoints(endpoints: Endpoints): string[] {
  const input: unknown = typeof endpoints === 'string' ? [endpoints] : endpoints;
  if (typeof input !== 'object' || input === null || !(Symbol.iterator in input)) {
    throw new TypeError("endpoints must be a string or an array, such as 'host:port,host:port'");
  }
  return [...(input as Iterable<unknown>)].flatMap((entry) => {
    if (typeof entry !== 'string') throw new TypeError(`an endpoint has type ${typeof entry}; pass 'host:port'`);
    if (GRPC_TARGET.test(entry.trim())) return [entry.trim()];
    const addresses = entry.split(',').map((address) => address.trim());
    return addresses.filter((address) => address !== '').map(checkAddress);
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
  const host = endpoint.replace(/:\d+$/, '');
  return GRPC_TARGET.test(endpoint) || host.startsWith('[') || isIP(host) !== 0 ? null : host;
}

function checkAddress(address: string): string {
  const match = ADDRESS.exec(address);
  const port = Number(match?.[1] ?? 443);
  if (match === null || port < 1 || port > 65_535) {
    throw new TypeError(`${JSON.stringify(address)} is not a valid endpoint; use host:port, for example 127.0.0.1:7411`);
  }
  return address;
}
