import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';

export interface PageFile {
  readonly type: string;
  readonly content: Buffer;
}

/**
 * Directories in which to look for the built web page, relative to this file. The location depends on whether this code runs from
 * source (in tests), or from the bundled CLI of the published package or of a checkout.
 */
const pageDirectories = ['../dist/page', '../../console', 'console', '../../../packages/console/dist/page'];

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.txt': 'text/plain; charset=utf-8',
};

/** Returns the page's files by URL path, or null if the page is not built. */
export function readPage(): ReadonlyMap<string, PageFile> | null {
  const directory = pageDirectories
    .map((candidate) => join(__dirname, candidate))
    .find((candidate) => existsSync(join(candidate, 'main.js')));
  if (directory === undefined) return null;
  const files = readdirSync(directory).flatMap((name): [string, PageFile][] => {
    const type = types[extname(name)];
    return type === undefined ? [] : [[name === 'index.html' ? '/' : `/${name}`, { type, content: readFileSync(join(directory, name)) }]];
  });
  return new Map(files);
}
