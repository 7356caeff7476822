// @ts-check
'use strict';
/**
 * Generates two things from proto/: src/generated/, which every build also updates, and the committed descriptors of the client protocol.
 * Replicas need these, and the descriptors of generator/standard/, to serve reflection and JSON requests.
 *
 * `node packages/wire/generate.cjs` writes the files.
 * `node packages/wire/generate.cjs --check` writes nothing, and exits with 1 if the descriptors are out of date.
 */
const { execFileSync } = require('node:child_process');
const { existsSync, readFileSync, writeFileSync } = require('node:fs');
const { dirname, join } = require('node:path');
const { ensureGenerated } = require('./generator/ensure-generated.cjs');

const repository = join(__dirname, '../..');
const buf = join(dirname(require.resolve('@bufbuild/buf/package.json')), 'bin', 'buf');
const inputs = {
  'proto/grove/v1/descriptors.binpb': ['proto', '--path', 'proto/grove/v1'],
  'proto/grove/v1/standard-descriptors.binpb': ['packages/wire/generator/standard'],
};
const isCheck = process.argv.includes('--check');

for (const [name, input] of Object.entries(inputs)) {
  const file = join(repository, name);
  const build = [buf, 'build', ...input, '--exclude-source-info', '--as-file-descriptor-set', '-o', '-'];
  const descriptors = execFileSync(process.execPath, build, { cwd: repository });
  if (!isCheck) writeFileSync(file, descriptors);
  else if (!existsSync(file) || !readFileSync(file).equals(descriptors)) {
    console.error(`${name} is out of date with ${input[0]}/. To update it, run: node packages/wire/generate.cjs`);
    process.exitCode = 1;
  }
}
if (!isCheck) ensureGenerated();
