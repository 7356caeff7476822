/** Downloads the Node.js runtime that the archives contain. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot, SetupError } from '../setup.mjs';
import { downloadPackage } from './registry-package.mjs';

const dockerfile = readFileSync(join(repositoryRoot, 'deploy', 'Dockerfile'), 'utf8');
/** The archives contain the same version as the container image. */
export const nodeVersion = /^ARG BASE_IMAGE=node:(\d+\.\d+\.\d+)\b/m.exec(dockerfile)?.[1];
if (nodeVersion === undefined) throw new SetupError('BASE_IMAGE in deploy/Dockerfile has no exact version. Use node:X.Y.Z-VARIANT.');

/**
 * After changing the version, copy each checksum from `npm view node-linux-ARCH@VERSION dist.integrity`.
 * @type {Record<string, string>}
 */
const integrity = {
  x64: 'sha512-82fwYN3CqtVzekJVN9X42nvUc15qwR7kfgT0+njmxH/edUbwyqicOE+8pZ0CMxFqb1lZRi6kUjpoN7JQ5fkmLQ==',
  arm64: 'sha512-NK7EaNKQmgpHGI3bk48eZsXdgLUlg5Bj3kFw0xZqdDcNnZqlIZzcmUeR9NmMTIanFSIpVzrcTi9zOzfdFoyxFQ==',
};

/**
 * Describes the runtime in the SBOM. Vulnerability databases know Node.js only by its CPE, not by a package URL.
 * @type {import('../release/sbom.mjs').Dependency}
 */
export const nodeDependency = {
  ecosystem: 'generic',
  name: 'node',
  version: nodeVersion,
  license: 'MIT',
  cpe: `cpe:2.3:a:nodejs:node.js:${nodeVersion}:*:*:*:*:*:*:*`,
};

export const architectures = Object.keys(integrity);

/**
 * Downloads, verifies and unpacks Node.js below `workDir`.
 * @param {string} architecture
 * @param {string} workDir
 * @returns {Promise<{ binary: string, license: string }>}
 */
export async function downloadNode(architecture, workDir) {
  const pinned = { name: `node-linux-${architecture}`, version: nodeVersion, integrity: integrity[architecture] };
  const directory = await downloadPackage(pinned, workDir, ['bin/node', 'LICENSE']);
  return { binary: join(directory, 'bin', 'node'), license: join(directory, 'LICENSE') };
}
