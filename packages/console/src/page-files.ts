import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface PageFile {
  readonly type: string;
  readonly content: Buffer;
}

/**
 * Directories in which to look for the built web page, relative to this file. The location depends on whether this code runs from the
 * compiler's output, from source (in tests), or from the bundled CLI of the published package.
 */
const pageDirectories = ['page', '../dist/page', '../../console', 'console'];

const types: Readonly<Record<string, string>> = {
  'index.html': 'text/html; charset=utf-8',
  'main.js': 'text/javascript; charset=utf-8',
  'style.css': 'text/css; charset=utf-8',
};

/** Returns the page's files by URL path, or null if the page is not built. */
export function readPage(): ReadonlyMap<string, PageFile> | null {
  const directory = pageDirectories
    .map((candidate) => join(__dirname, candidate))
    .find((candidate) => existsSync(join(candidate, 'main.js')));
  if (directory === undefined) return null;
  const files = Object.entries(types).map(([name, type]): [string, PageFile] => [
    name === 'index.html' ? '/' : `/${name}`,
    { type, content: readFileSync(join(directory, name)) },
  ]);
  return new Map(files);
}
