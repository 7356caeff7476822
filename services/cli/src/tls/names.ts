/** Validates the names that go into certificates. They also become the names of directories. */
import { isIP } from 'node:net';
import { usageError } from '../errors/cli-error';

const HOST_NAME = /^(?!.{254})(?!.*\.\d+$)(?!\d+$)[a-z0-9_]([a-z0-9_-]{0,62})(\.[a-z0-9_][a-z0-9_-]{0,62})*$/;
const CLIENT_NAME = /^[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}$/;

/** Parses arguments that each hold one or more comma-separated hosts. */
export function parseHosts(words: readonly string[], allowsWildcard = false): string[] {
  const hosts = words.flatMap((word) => word.split(/[\s,]+/)).filter((host) => host !== '');
  if (words.length > 0 && hosts.length === 0) throw usageError('a host is empty; give host names or IP addresses');
  return [...new Set(hosts.map((host) => parseHost(host, allowsWildcard)))];
}

function parseHost(text: string, allowsWildcard: boolean): string {
  const host = text
    .toLowerCase()
    .replace(/^\[(.*)\]$/, '$1')
    .replace(/\.$/, '');
  if (isIP(host) === 6 && URL.canParse(`//[${host}]`, 'http://x')) return new URL(`http://[${host}]`).hostname.slice(1, -1);
  // Clients reject a wildcard that only one label follows.
  if (isIP(host) === 4 || HOST_NAME.test(allowsWildcard ? host.replace(/^\*\.(?=.+\.)/, '') : host)) return host;
  const remedy = host.includes('*')
    ? 'only --name accepts a wildcard, as a whole first label that at least two labels follow, as in *.example.com'
    : 'give only the name or address, without a port or replica ID, as in host1.example.com or 10.0.0.1';
  throw usageError(`"${text}" is not a host name or an IP address; ${remedy}`);
}

export function parseClientNames(words: readonly string[]): string[] {
  const invalid = words.find((word) => !CLIENT_NAME.test(word));
  if (invalid === undefined) return [...new Set(words)];
  throw usageError(`"${invalid}" is not a valid client name; use up to 64 letters, digits and the characters _ . @ -, as in billing-app`);
}
