/** The first pattern that matches names the mistake. */
const MISTAKES: readonly (readonly [pattern: RegExp, remedy: string])[] = [
  [/:\d+[\s;]+\S/, 'separate several addresses with commas'],
  [/^\d+=/, 'remove the replica ID and the equals sign'],
  [/@/, 'remove the user name, and pass credentials with --auth'],
  [/[\s;"'*=]/, 'remove spaces, quotes, wildcards and other punctuation'],
  [/^[^[]*::|^(?:[0-9a-f]{1,4}:){7}/i, 'put an IPv6 address in brackets, as in [::1]:7411'],
  [/^:?\d+$/, 'put a host before the port, as in 127.0.0.1:7411'],
  [/^(?:\[.*\]|[^:]+):?$/, 'add the port, as in 127.0.0.1:7411'],
  [/^[^[].*:.*:/, 'give only one port'],
];

/** Returns the remedy for a malformed `host:port`, or null if it has no known mistake. */
export function addressMistake(address: string): string | null {
  const known = MISTAKES.find(([pattern]) => pattern.test(address));
  if (known !== undefined) return known[1];
  const port = Number(/:(\d+)$/.exec(address)?.[1] ?? 0);
  return port >= 1 && port <= 65_535 ? null : 'the port must be a number from 1 to 65535';
}
