'use strict';
/**
 * Generates two things from proto/: src/generated/, which every build also updates, and the committed descriptors of the client protocol.
 * Replicas need the descriptors to serve JSON requests.
 *
 * `node packages/wire/generate.cjs` writes the files.
 * `node packages/wire/generate.cjs --check` writes nothing, and exits with 1 if the descriptors are out of date.
 */
const { execFileSync } = require('node:child_process');
const { existsSync, readFileSync, writeFileSync } = require('node:fs');
const { dirname, join } = require('node:path');
const { ensureGenerated } = require('./generator/ensure-generated.cjs');

const repository = join(__dirname, '../..');
const name = 'proto/grove/v1/descriptors.binpb';
const file = join(repository, name);

const buf = join(dirname(require.resolve('@bufbuild/buf/package.json')), 'bin', 'buf');
const build = [buf, 'build', 'proto', '--path', dirname(name), '--exclude-source-info', '--as-file-descriptor-set', '-o', '-'];
const descriptors = execFileSync(process.execPath, build, { cwd: repository });

if (!process.argv.includes('--check')) {
  writeFileSync(file, descriptors);
  ensureGenerated();
} else if (!existsSync(file) || !readFileSync(file).equals(descriptors)) {
  console.error(`${name} is out of date with proto/. To update it, run: node packages/wire/generate.cjs`);
  process.exitCode = 1;
}
