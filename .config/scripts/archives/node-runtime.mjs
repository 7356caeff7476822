/** Downloads the Node.js runtime that the archives contain, from the npm registry that npm is configured to use. */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SetupError } from '../setup.mjs';
import { run } from './run.mjs';

/** To update Node.js, change the version and copy each checksum from `npm view node-linux-ARCH@VERSION dist.integrity`. */
export const nodeVersion = '24.24.0';
/** @type {Record<string, string>} */
const integrity = {
  x64: 'sha512-xYN4A7XAcYxmqIBttSk7fqc+bJzsZoID7vOkRt0Q15P21Sjc9NdoOQWk94YYs8LQNaCUhN7P0Kz0quC7Q6+/TA==',
  arm64: 'sha512-pxQg6NSyNSbDkc/kp1M+AiVWL5piml+GwA7qVlho/cwdJ/7EHbxWGlyM4rnaDtsSN6opRIRQb3mt0tzoslDotQ==',
};

export const architectures = Object.keys(integrity);

/**
 * Downloads, verifies and unpacks Node.js below `workDir`. npm caches the download.
 * @param {string} architecture
 * @param {string} workDir
 * @returns {Promise<{ binary: string, license: string }>}
 */
export async function downloadNode(architecture, workDir) {
  const name = `node-linux-${architecture}`;
  const directory = join(workDir, name);
  mkdirSync(directory);
  const options = ['--ignore-scripts', '--prefer-offline', '--loglevel=error', '--pack-destination', directory];
  await run('npm', ['pack', `${name}@${nodeVersion}`, ...options]);
  const tarball = join(directory, `${name}-${nodeVersion}.tgz`);
  const found = `sha512-${createHash('sha512').update(readFileSync(tarball)).digest('base64')}`;
  if (found !== integrity[architecture]) {
    throw new SetupError(
      `${name}@${nodeVersion} has the checksum ${found}, expected ${integrity[architecture]}. Check which registry npm uses (\`npm config get registry\`).`,
    );
  }
  await run('tar', ['-xzf', tarball, '-C', directory, 'package/bin/node', 'package/LICENSE']);
  return { binary: join(directory, 'package', 'bin', 'node'), license: join(directory, 'package', 'LICENSE') };
}
