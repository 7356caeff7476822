/** `\s` includes the byte order mark, but not the zero-width space. */
const PADDING = /^[\s\u200b]+|[\s\u200b]+$/g;

/** Removes what editors, `echo` and environment files leave around a value: white space, a byte order mark and a pair of quotes. */
export function cleanSetting(text: string): string {
  const bare = text.replaceAll(PADDING, '');
  return /^("[^"]*"|'[^']*')$/.test(bare) ? bare.slice(1, -1).replaceAll(PADDING, '') : bare;
}

/** Parses a Boolean as YAML, Python and shell scripts write it, in any case. Returns null for any other text. */
export function parseBoolean(text: string): boolean | null {
  if (/^(true|yes|on|1)$/i.test(text)) return true;
  return /^(false|no|off|0)$/i.test(text) ? false : null;
}
