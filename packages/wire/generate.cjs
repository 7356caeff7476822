'use strict';
/**
 * Generates two things from proto/: the static protobuf code in src/generated/, and the descriptors of the client protocol. Replicas need
 * the descriptors to serve JSON requests.
 *
 * `node packages/wire/generate.cjs` writes the files.
 * `node packages/wire/generate.cjs --check` writes nothing, and exits with 1 if the committed files are out of date.
 */
const { execFileSync } = require('node:child_process');
const { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } = require('node:fs');
const { tmpdir } = require('node:os');
const path = require('node:path');

const repository = path.resolve(__dirname, '../..');
const protoRoot = path.join(repository, 'proto');
const descriptors = 'descriptors.binpb';
/** Returns the repository path of a generated file. */
function committed(name) {
  return name === descriptors ? path.join('proto', 'grove', 'v1', name) : path.join('packages', 'wire', 'src', 'generated', name);
}

function protoFiles(directory) {
  return readdirSync(directory, { withFileTypes: true })
    .flatMap((entry) => {
      const name = path.join(directory, entry.name);
      return entry.isDirectory() ? protoFiles(name) : name.endsWith('.proto') ? [name] : [];
    })
    .sort();
}

function run(tool, args) {
  const packageFile = require.resolve('protobufjs-cli/package.json', { paths: [repository] });
  execFileSync(process.execPath, [path.join(path.dirname(packageFile), 'bin', tool), ...args], { stdio: ['ignore', 'ignore', 'inherit'] });
}

function generate(target) {
  const javascript = path.join(target, 'grove.js');
  const types = path.join(target, 'grove.d.ts');
  // Put the generated types in their own protobufjs root, so that they do not collide with the types of other protobufjs users in the
  // process.
  const options = [
    '-t',
    'static-module',
    '-w',
    'commonjs',
    '-r',
    'grove-wire',
    '--no-create',
    '--no-verify',
    '--no-convert',
    '--no-delimited',
    '--no-typeurl',
    '--no-service',
  ];
  run('pbjs', [...options, '-p', protoRoot, '-o', javascript, ...protoFiles(protoRoot)]);
  run('pbts', ['-o', types, javascript]);
  // Regenerate without comments, so that editing a comment in proto/ does not change the JavaScript.
  run('pbjs', [...options, '--no-comments', '-p', protoRoot, '-o', javascript, ...protoFiles(protoRoot)]);
  for (const file of [javascript, types]) {
    const notice = '// Generated from proto/ by packages/wire/generate.cjs; not to be edited.\n';
    writeFileSync(file, notice + readFileSync(file, 'utf8'));
  }
  // Format the output, so that `npm run fix` does not change it.
  const prettier = require.resolve('prettier/bin/prettier.cjs', { paths: [repository] });
  const layout = [
    '--config',
    path.join(repository, '.config', 'prettier.json'),
    '--ignore-path',
    path.join(target, 'none'),
    '--log-level',
    'warn',
    '--write',
    target,
  ];
  execFileSync(process.execPath, [prettier, ...layout], { stdio: 'inherit' });

  const buf = path.join(path.dirname(require.resolve('@bufbuild/buf/package.json', { paths: [repository] })), 'bin', 'buf');
  const image = ['--path', path.join('proto', 'grove', 'v1'), '--exclude-source-info', '--as-file-descriptor-set'];
  const build = [buf, 'build', 'proto', ...image, '-o', path.join(target, descriptors)];
  execFileSync(process.execPath, build, { cwd: repository, stdio: 'inherit' });
}

const temporary = mkdtempSync(path.join(tmpdir(), 'grove-generate-'));
try {
  generate(temporary);
  const names = readdirSync(temporary).sort();
  if (process.argv.includes('--check')) {
    const stale = names.filter((name) => {
      const file = path.join(repository, committed(name));
      return !existsSync(file) || !readFileSync(file).equals(readFileSync(path.join(temporary, name)));
    });
    if (stale.length > 0) {
      console.error(
        `These generated files are out of date with proto/: ${stale.map(committed).join(', ')}. To update them, run: node packages/wire/generate.cjs`,
      );
      process.exitCode = 1;
    }
  } else {
    for (const name of names) {
      const file = path.join(repository, committed(name));
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, readFileSync(path.join(temporary, name)));
    }
  }
} finally {
  rmSync(temporary, { recursive: true, force: true });
}
