import { jsonLanguage } from '@codemirror/lang-json';
import { xmlLanguage } from '@codemirror/lang-xml';
import { parseAllDocuments } from 'yaml';
import { isTooLongToCheck, type Syntax, type SyntaxProblem } from './syntax';

type Finding = Pick<SyntaxProblem, 'offset' | 'message'>;

const checks: Readonly<Record<Syntax, (text: string) => Finding | null>> = {
  text: () => null,
  json: checkJson,
  yaml: checkYaml,
  xml: checkXml,
  properties: checkProperties,
  hex: checkHex,
};

/** Returns the first syntax error, or null if there is none. Empty data is valid in every syntax. */
export function findProblem(syntax: Syntax, text: string): SyntaxProblem | null {
  const finding = text.trim() === '' || isTooLongToCheck(syntax, text) ? null : checks[syntax](text);
  if (finding === null) return null;
  const offset = Math.min(finding.offset, text.length);
  const lines = text.slice(0, offset).split('\n');
  return { offset, line: lines.length, column: (lines.at(-1) ?? '').length + 1, message: finding.message };
}

function checkJson(text: string): Finding | null {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    // Only some errors of some browsers include a position. For the others, the highlighter's parser finds it.
    const [, message, position] = /^SyntaxError: ([^"]*?)(?: in JSON)? at position (\d+)/.exec(String(error)) ?? [];
    if (message !== undefined) return { offset: Number(position), message };
    const cursor = jsonLanguage.parser.parse(text).cursor();
    do if (cursor.type.isError) return unexpectedAt(text, cursor.from);
    while (cursor.next());
    return unexpectedAt(text, text.length);
  }
}

function checkYaml(text: string): Finding | null {
  const [error] = parseAllDocuments(text, { prettyErrors: false }).flatMap(({ errors }) => errors);
  return error === undefined ? null : { offset: error.pos[0], message: error.message };
}

const xmlErrors: Readonly<Record<string, string>> = {
  MismatchedCloseTag: 'This closing tag does not match the open element',
  MissingCloseTag: 'A closing tag is missing',
  InvalidEntity: 'Invalid entity; write & as &amp;',
};

function checkXml(text: string): Finding | null {
  const cursor = xmlLanguage.parser.parse(text).cursor();
  do {
    const message = xmlErrors[cursor.name];
    if (message !== undefined) return { offset: cursor.from, message };
    if (cursor.type.isError) return unexpectedAt(text, cursor.from);
  } while (cursor.next());
  return null;
}

/** A malformed Unicode escape is the only error for which Java rejects a properties file. */
function checkProperties(text: string): Finding | null {
  for (const { 1: malformed, index } of text.matchAll(/^[ \t]*[#!].*|\\(?:(u(?![0-9a-fA-F]{4}))|[^])/gm)) {
    if (malformed !== undefined) return { offset: index, message: String.raw`\u must be followed by four hex digits` };
  }
  return null;
}

function checkHex(text: string): Finding | null {
  const offset = text.search(/[^\s0-9a-f]/i);
  if (offset >= 0) return unexpectedAt(text, offset);
  if (text.replace(/\s/g, '').length % 2 === 0) return null;
  const odd = [...text.matchAll(/\S+/g)].find(([digits]) => digits.length % 2 !== 0);
  return { offset: odd?.index ?? 0, message: 'Use two hex digits per byte' };
}

function unexpectedAt(text: string, from: number): Finding {
  const found = /\S/u.exec(text.slice(from));
  if (found === null) return { offset: text.trimEnd().length, message: 'Unexpected end of the text' };
  return { offset: from + found.index, message: `Unexpected character '${found[0]}'` };
}
