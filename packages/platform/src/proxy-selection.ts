import { BlockList, isIP } from 'node:net';

export type Environment = Readonly<Record<string, string | undefined>>;

const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };

/** Returns the proxy for a URL according to HTTPS_PROXY, HTTP_PROXY and NO_PROXY, or null for a direct connection. */
export function proxyFor(url: URL, environment: Environment): URL | null {
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const proxy = variable(environment, name);
  const exclusions = variable(environment, 'NO_PROXY').toLowerCase();
  if (proxy === '' || exclusions.split(/[\s,]+/).some((entry) => matches(url, entry))) return null;
  const text = proxy.includes('://') ? proxy : `http://${proxy}`;
  const parsed = /^https?:/i.test(text) ? URL.parse(text) : null;
  // The value may contain a password, so the error message does not include the value.
  if (parsed === null) throw new Error(`${name} is not an HTTP proxy URL; set it to http://HOST:PORT`);
  return parsed;
}

/** Reads an environment variable by its lowercase or uppercase name. The lowercase name takes precedence, as in curl. */
function variable(environment: Environment, name: string): string {
  return [name.toLowerCase(), name].map((key) => environment[key]?.trim() ?? '').find((value) => value !== '') ?? '';
}

/**
 * Returns true if a NO_PROXY entry matches the URL. An entry is `*`, a domain (which includes its subdomains), an IP address or a CIDR
 * range, optionally with a port.
 */
function matches(url: URL, entry: string): boolean {
  if (entry === '*') return true;
  const [, pattern = entry, port] = /^(\[.*\]|[^:]+):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && port !== (url.port === '' ? DEFAULT_PORTS[url.protocol] : url.port)) return false;
  const host = withoutBrackets(url.hostname);
  if (isIP(host) !== 0) return isInRange(host, withoutBrackets(pattern));
  const domain = pattern.replace(/^\*?\./, '');
  return domain !== '' && (host === domain || host.endsWith(`.${domain}`));
}

function isInRange(address: string, range: string): boolean {
  const [family, bitsMax] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, network = '', bits = bitsMax] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  if (isIP(network) !== isIP(address) || Number(bits) > bitsMax) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family);
  return list.check(address, family);
}

function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1');
}
