import { ConfigurationError } from './configuration-error';
import { splitList } from './split-list';

/**
 * Parses `--browser-origins`. Wildcards are not supported, because a wildcard would let any web page access the znode tree through a
 * visitor's browser.
 */
export function parseOrigins(list: string): ReadonlySet<string> {
  const origins = splitList(list);
  for (const text of origins) {
    const url = URL.canParse(text) ? new URL(text) : null;
    if (url === null || !/^https?:$/.test(url.protocol) || url.origin !== text)
      throw new ConfigurationError(`--browser-origins: '${text}' is not a valid origin; expected https://HOST or http://HOST:PORT.`);
  }
  return new Set(origins);
}
