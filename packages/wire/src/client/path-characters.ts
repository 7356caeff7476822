/** Ranges of code points that ZooKeeper forbids in paths: control characters, surrogates, private use, specials and all above U+FFFF. */
const FORBIDDEN: readonly (readonly [number, number])[] = [
  [0x0000, 0x001f],
  [0x007f, 0x009f],
  [0xd800, 0xf8ff],
  [0xfff0, 0x10ffff],
];

/** The cause and the remedy for a path that `forbiddenPathCharacter` rejects. */
export const PATH_CHARACTER_RULE =
  'as in ZooKeeper, a name cannot contain control characters, private use characters, or characters from U+FFF0 up, such as most emoji; choose another name';

/** Returns the first character that a path cannot contain, in the form U+1F600, or null if there is none. */
export function forbiddenPathCharacter(path: string): string | null {
  for (const character of path) {
    const point = character.codePointAt(0) ?? 0;
    if (FORBIDDEN.some(([first, last]) => point >= first && point <= last)) return `U+${point.toString(16).toUpperCase().padStart(4, '0')}`;
  }
  return null;
}
