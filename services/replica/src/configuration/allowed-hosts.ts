import { ConfigurationError } from './configuration-error';
import { splitList } from './split-list';

const hostPattern = /^(\*\.)?[\w-]+(\.[\w-]+)*\.?$/;

/** Parses `--allowed-hosts`. Returns host names and `*.SUFFIX` wildcards, in lower case and without a trailing dot. */
export function parseAllowedHosts(list: string): readonly string[] {
  const hosts = splitList(list);
  const invalid = hosts.find((text) => !hostPattern.test(text));
  if (invalid !== undefined)
    throw new ConfigurationError(`--allowed-hosts: '${invalid}' is not a host name; expected NAME or *.SUFFIX, without a scheme or port.`);
  return hosts.map((text) => text.toLowerCase().replace(/\.$/, ''));
}
