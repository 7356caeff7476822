import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { deadLinks, filesBelow, linksOf } from '../docs/links';

const root = join(__dirname, '..', '..');
const files = filesBelow(root);
const pages = files.filter((file) => file.endsWith('.md'));

test('every relative link leads to an existing file and heading', () => {
  expect(deadLinks(root)).toEqual([]);
});

test('the README links to the index, which links to every other page of the manual', () => {
  const index = join(root, 'docs', 'README.md');
  const targetsOf = (page: string): string[] => linksOf(page).map(({ target }) => target);
  expect(targetsOf(join(root, 'README.md'))).toContain(index);
  const linked = [index, ...targetsOf(index)];
  expect(pages.filter((page) => page.startsWith(join(root, 'docs')) && !linked.includes(page))).toEqual([]);
});

test('every page that a message, a comment or another page names exists', () => {
  const sources = files.filter((file) => /\.(tsx?|mjs|cjs|proto|ya?ml|md|rb)$/.test(file));
  const missing = sources.flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/(?<![\w/.-])(?:[.]config|docs|deploy|packages|services|proto|test)\/[\w/-]+\.md\b/g)]
      .filter(([path]) => !existsSync(join(root, path)))
      .map(([path]) => `${relative(root, file)}: ${path}`),
  );
  expect(missing).toEqual([]);
});
