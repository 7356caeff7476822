/** Finds the files that import a source file. Imports of types do not count, because the type check covers them. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import config from '../../jest.config.cjs';
import { sourceFiles } from '../../jest/projects.cjs';
import { repositoryRoot } from '../setup.mjs';

const typeImport = /^(import|export) type [^;]*;/gm;
const specifier = /\b(?:from |import |(?:import|require\w*(?:<.*>)?)\()'([^']+)'/g;
/** A test that reads a page of the manual names it in a string. */
const pageName = /['/]([\w-]+[.]md)'/g;
const mappings = Object.entries(config.projects[0].moduleNameMapper).map(([pattern, path]) => [new RegExp(pattern), path]);
const known = new Set(sourceFiles);

/**
 * Resolves an import as jest does. Returns undefined for a library.
 * @param {string} name
 * @param {string} importer
 * @returns {string | undefined}
 */
function resolve(name, importer) {
  const mapping = mappings.find(([pattern]) => pattern.test(name));
  const mapped = mapping === undefined ? name : name.replace(mapping[0], mapping[1]);
  const path = mapped.startsWith('.') ? posix.join(posix.dirname(importer), mapped) : mapped.replace('<rootDir>/', '');
  return ['', '.ts', '.tsx', '/index.ts'].map((suffix) => path + suffix).find((file) => known.has(file));
}

/** @type {Map<string, string[]>} By the path of a source file, or by the name of a page. */
const directImporters = new Map();
const addEdge = (/** @type {string} */ to, /** @type {string} */ from) =>
  directImporters.set(to, [...(directImporters.get(to) ?? []), from]);
for (const file of sourceFiles) {
  const source = readFileSync(join(repositoryRoot, file), 'utf8').replace(typeImport, '');
  for (const [, name] of source.matchAll(specifier)) addEdge(resolve(name, file) ?? name, file);
  if (file.startsWith('test/')) for (const [, page] of source.matchAll(pageName)) addEdge(page, file);
}

/**
 * Returns the files that import `file`, directly or indirectly. Reading a page of the manual counts as an import.
 * @param {string} file
 * @returns {string[]}
 */
export function importersOf(file) {
  const found = new Set(directImporters.get(file.startsWith('docs/') ? posix.basename(file) : file));
  for (const importer of found) for (const next of directImporters.get(importer) ?? []) found.add(next);
  return [...found];
}
