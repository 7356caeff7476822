import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';

/** Returns a code block in the given language, by default the first, that follows a heading of a file in docs/guides. */
export function guideBlock(guide: string, heading: string, language: string, index = 0): string {
  const text = readFileSync(join(repositoryRoot, 'docs', 'guides', guide), 'utf8');
  const [, section = ''] = text.split(`# ${heading}\n`);
  const [, block] = [...section.matchAll(new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\`$`, 'gm'))][index] ?? [];
  if (block === undefined) throw new Error(`${guide} has no ${language} block under the heading "${heading}"`);
  return block;
}
