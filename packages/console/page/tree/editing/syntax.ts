/** The syntaxes that the editor highlights and checks, with their display names. */
export const syntaxNames = { text: 'Plain text', json: 'JSON', yaml: 'YAML', xml: 'XML', properties: 'Properties', hex: 'Hex' } as const;
export type Syntax = keyof typeof syntaxNames;

/** The first syntax error in a text. Lines and columns start at 1. */
export interface SyntaxProblem {
  readonly offset: number;
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

/** YAML and XML are checked only up to this length, because a check blocks the page. */
const checkedCharactersMax = 300_000;

export function isTooLongToCheck(syntax: Syntax, text: string): boolean {
  return (syntax === 'yaml' || syntax === 'xml') && text.length > checkedCharactersMax;
}

const extensions: readonly (readonly [RegExp, Syntax])[] = [
  [/\.json$/i, 'json'],
  [/\.ya?ml$/i, 'yaml'],
  [/\.xml$/i, 'xml'],
  [/\.(properties|ini|cfg)$/i, 'properties'],
];

/** Guesses the syntax from the extension of the znode's name, or else from the start of the text. */
export function detectSyntax(name: string, text: string): Syntax {
  const byName = extensions.find(([pattern]) => pattern.test(name));
  if (byName !== undefined) return byName[1];
  const start = text.slice(0, 4_096).trimStart();
  if (/^(\{\s*("|\}|$)|\[\s*([[\]{"\d-]|true|false|null|$))/.test(start)) return 'json';
  if (/^<[?!A-Za-z_]/.test(start)) return 'xml';
  const line = start.split('\n').find((each) => !/^\s*([#!;]|$)/.test(each)) ?? '';
  if (/^([\w.-]+\s*=|\[[\w. -]+\]\s*$)/.test(line)) return 'properties';
  return /^(---|- |[\w.-]+:( |$))/.test(line) ? 'yaml' : 'text';
}
