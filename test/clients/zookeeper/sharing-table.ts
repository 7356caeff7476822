/** Reads the table of docs/guides/sharing-locks.md, so that the page cannot differ from what is tested. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import type { Library } from './participants';

/** One recipe's row in the table "Who excludes whom". */
export interface SharingRow {
  readonly library: Library;
  readonly recipe: string;
  /** The cells without their emphasis, by column heading. */
  readonly cells: Readonly<Record<string, string>>;
}

export function sharingRows(): SharingRow[] {
  const page = readFileSync(join(repositoryRoot, 'docs', 'guides', 'sharing-locks.md'), 'utf8');
  const table = (firstHeading: string): string[][] =>
    (page.split('\n\n').find((block) => block.startsWith(`| ${firstHeading} |`)) ?? '')
      .split('\n')
      .map((line) => line.slice(2, -2).replaceAll('*', '').split(' | '));
  const quoted = (text: string, quote: string): string[] => text.split(quote).filter((_, at) => at % 2 === 1);
  const [headings = [], , ...rows] = table('Library');
  if (rows.length === 0) throw new Error('sharing-locks.md has no table that starts with the column "Library"');
  return rows.flatMap((row) => {
    const [library = '', recipes = ''] = row;
    return quoted(recipes, '`').map((recipe) => ({
      library: library.split(' ')[0] as Library,
      recipe,
      cells: Object.fromEntries(headings.map((heading, at) => [heading, row[at] ?? ''])),
    }));
  });
}
