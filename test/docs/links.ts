/** Reads the relative links of Markdown pages. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';

const IGNORED = new Set(['node_modules', 'dist', '.git', '.grove', 'coverage']);

export function filesBelow(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    if (IGNORED.has(entry.name)) return [];
    return entry.isDirectory() ? filesBelow(join(directory, entry.name)) : [join(directory, entry.name)];
  });
}

const withoutCodeBlocks = (file: string): string => readFileSync(file, 'utf8').replace(/^ *```[^]*?^ *```/gm, '');

/** Returns the anchors of a page's headings, as GitHub derives them. */
function anchorsOf(file: string): string[] {
  return [...withoutCodeBlocks(file).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

export function linksOf(page: string): { link: string; target: string; anchor: string | undefined }[] {
  const text = withoutCodeBlocks(page).replace(/`[^`\n]*`/g, '');
  return [...text.matchAll(/\]\(([^)\s]+)\)/g)].flatMap(([, link = '']) => {
    const [path = '', anchor] = link.split('#');
    return /^[a-z]+:/.test(link) ? [] : [{ link, target: path === '' ? page : resolve(dirname(page), path), anchor }];
  });
}

/** Returns the links of the pages below `root` that lead to no file or to no heading, as `PAGE: LINK`. */
export function deadLinks(root: string): string[] {
  const pages = filesBelow(root).filter((file) => file.endsWith('.md'));
  return pages.flatMap((page) =>
    linksOf(page)
      .filter(({ target, anchor }) => !existsSync(target) || (anchor !== undefined && !anchorsOf(target).includes(anchor)))
      .map(({ link }) => `${relative(root, page)}: ${link}`),
  );
}
