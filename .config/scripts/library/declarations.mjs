// @ts-check
import { join } from 'node:path';
import { repositoryRoot } from '../setup.mjs';

/**
 * Returns the type declarations of each entry point as one text, which imports no workspace package.
 * @param {string[]} entries Relative to the repository.
 * @returns {Promise<string[]>}
 */
export async function declarationsOf(entries) {
  const { generateDtsBundle } = await import('dts-bundle-generator');
  return generateDtsBundle(
    entries.map((entry) => ({ filePath: join(repositoryRoot, entry), output: { noBanner: true, exportReferencedTypes: false } })),
    // Without the `paths` of this file, the workspace packages would count as libraries, and remain imports.
    { preferredConfigPath: join(import.meta.dirname, 'tsconfig.declarations.json') },
  );
}
