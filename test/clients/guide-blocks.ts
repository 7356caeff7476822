import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

/** Returns the first code block in the given language that follows a heading of a file in docs/guides. */
export function guideBlock(guide: string, heading: string, language: string): string {
  const text = readFileSync(join(repositoryRoot, 'docs', 'guides', guide), 'utf8');
  const [, section = ''] = text.split(`# ${heading}\n`);
  const [, block] = new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\`$`, 'm').exec(section) ?? [];
  if (block === undefined) throw new Error(`${guide} has no ${language} block under the heading "${heading}"`);
  return block;
}
