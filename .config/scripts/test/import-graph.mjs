/** Finds the tests that depend on a file. Imports of types do not count, because the type check covers them. */
import { readFileSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sourceFiles } from '../../jest/projects.cjs';
import { repositoryRoot } from '../setup.mjs';

const typeImport = /^(import|export) type [^;]*;/gm;
const specifier = /\b(?:from |import |(?:import|require\w*(?:<.*>)?)\()'([^']+)'/g;
/** A test that reads or starts a file has the end of its path in a string, such as `'slow-resolver.cjs'`. */
const fileName = /'(?:[.]+\/)*([\w./-]+[.]\w+)'/g;
const known = new Set(sourceFiles);

/**
 * Resolves an import to a source file. Returns undefined for a library.
 * @param {string} name
 * @param {string} importer
 * @returns {string | undefined}
 */
function resolve(name, importer) {
  const path = name.startsWith('@grove/')
    ? relative(repositoryRoot, fileURLToPath(import.meta.resolve(name)))
    : posix.join(posix.dirname(importer), name);
  return ['', '.ts', '.tsx', '/index.ts'].map((suffix) => path + suffix).find((file) => known.has(file));
}

/** @type {Map<string, string[]>} The files that import each source file. */
const importers = new Map(sourceFiles.map((file) => [file, []]));
/** @type {{ name: string, by: string }[]} */
const mentions = [];
for (const file of sourceFiles) {
  const source = readFileSync(join(repositoryRoot, file), 'utf8').replace(typeImport, '');
  for (const [, name] of source.matchAll(specifier)) importers.get(resolve(name, file))?.push(file);
  if (file.startsWith('test/')) for (const [, name] of source.matchAll(fileName)) mentions.push({ name, by: file });
}

/**
 * Returns the tests that are among these files, or import one of them directly or indirectly.
 * @param {string[]} files
 * @returns {string[]}
 */
function testsReaching(files) {
  const found = new Set(files);
  for (const file of found) for (const importer of importers.get(file) ?? []) found.add(importer);
  return [...found].filter((file) => file.endsWith('.test.ts'));
}

/** @type {(file: string) => string[]} */
export const testsImporting = (file) => testsReaching([file]);

/** @type {(file: string) => string[]} */
export const testsNaming = (file) => testsReaching(mentions.filter(({ name }) => `/${file}`.endsWith(`/${name}`)).map(({ by }) => by));
