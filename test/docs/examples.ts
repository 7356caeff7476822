import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

/** A fenced code block of a Markdown page. */
export interface Example {
  /** Line number of the opening fence. */
  readonly line: number;
  /** The nearest heading above the block. */
  readonly heading: string;
  /** The nearest level-2 heading above the block. */
  readonly section: string;
  readonly language: string;
  readonly code: string;
  /** The reason from a `<!-- not run: REASON -->` comment before the block, or null if the block must be run. */
  readonly skipReason: string | null;
  /** The lines that the example claims to print, from `// prints: TEXT` and `# prints: TEXT` comments. */
  readonly expectedLines: readonly string[];
}

/** Blocks in these languages are diagrams or data, not examples. */
const illustrations = new Set(['mermaid', 'text', 'json', 'yaml', 'properties']);

export function parseExamples(markdown: string): Example[] {
  const examples: Example[] = [];
  let heading = '';
  let section = '';
  for (const match of markdown.matchAll(/^#+ (?<title>[^\n]*)|^(?<indent> *)```(?<language>[^\n]*)\n(?<body>.*?)^\k<indent>```$/gms)) {
    const { title, indent = '', language = '', body = '' } = match.groups ?? {};
    if (title !== undefined) heading = title;
    if (match[0].startsWith('## ')) section = heading;
    if (title !== undefined || illustrations.has(language)) continue;
    const before = markdown.slice(0, match.index);
    const code = body.replaceAll(new RegExp(`^${indent}`, 'gm'), '');
    examples.push({
      line: before.split('\n').length,
      heading,
      section,
      language,
      code,
      skipReason: /<!-- not run: (\S.*) -->\s*$/.exec(before)?.[1] ?? null,
      expectedLines: [...code.matchAll(/(?:\/\/|#) prints: (.*)/g)].map(([, text = '']) => text),
    });
  }
  return examples;
}

/** Returns the examples of a page, in order. `page` is relative to the repository root. */
export function readExamples(page: string): Example[] {
  return parseExamples(readFileSync(join(repositoryRoot, page), 'utf8'));
}
