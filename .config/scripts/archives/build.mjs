/** Builds the package, and from it a self-contained archive for each Linux architecture. */
import { join } from 'node:path';
import { koffiBinary, rootPackage } from '../install-package.mjs';
import { report, repositoryRoot } from '../setup.mjs';
import { assemble } from './layout.mjs';
import { architectures, downloadNode, nodeVersion } from './node-runtime.mjs';
import { downloadPackage } from './registry-package.mjs';
import { run } from './run.mjs';
import { writeTarball } from './tarball.mjs';

/**
 * @param {string} output
 * @param {string} workDir
 * @param {Date} modified The modification time of every entry.
 * @returns {Promise<{ file: string, koffi: string }[]>} Each archive's name, and the directory of its native koffi package.
 */
export async function buildArchives(output, workDir, modified) {
  report('building the package');
  await run(process.execPath, [join(repositoryRoot, '.config', 'scripts', 'package.mjs')]);
  const archives = [];
  for (const architecture of architectures) archives.push(await buildArchive(architecture, output, workDir, modified));
  return archives;
}

/**
 * Builds one archive from the package that package.mjs has built.
 * @param {string} architecture
 * @param {string} output
 * @param {string} workDir
 * @param {Date} modified
 * @returns {Promise<{ file: string, koffi: string }>}
 */
export async function buildArchive(architecture, output, workDir, modified) {
  const name = `grove-${rootPackage.version}-linux-${architecture}`;
  const file = `${name}.tar.gz`;
  report(`downloading Node.js ${nodeVersion} for ${architecture}`);
  const node = await downloadNode(architecture, workDir);
  const koffi = await downloadPackage(koffiBinary('linux', architecture), workDir);
  report(`packing ${file}`);
  assemble(join(workDir, name), architecture, node, koffi);
  await writeTarball(join(output, file), workDir, name, modified);
  return { file, koffi };
}
