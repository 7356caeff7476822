// @ts-check
/**
 * Builds the installable packages: `dist/grove` (client, CLI and replica, packed with the root package.json) and `dist/client` (the client
 * alone). npm runs this as `prepare`, so `npm pack`, `npm publish` and an install from a git URL give the same result.
 *
 * Workspace packages are bundled, because they are not published. @grpc/grpc-js remains a dependency, because callers pass in its
 * credential objects. So do @grpc/proto-loader and protobufjs, because grpc-js installs them anyway. Only the web console uses these two.
 */
import { appendFileSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { declarationsOf } from './library/declarations.mjs';
import { libraryOptions } from './library/options.mjs';
import { ensureInstalled, repositoryRoot as root, runMain } from './setup.mjs';
import { nativeLibraries, nativeNotice } from './native-libraries.mjs';
import { writeNotices } from './notices.mjs';

const rootPackage = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const target = join(root, 'dist', 'grove');
const clientTarget = join(root, 'dist', 'client');

async function main() {
  await ensureInstalled();
  // These modules need the installed packages.
  const { build } = await import('esbuild');
  const { bundleCli, bundleOptions, bundleReplica } = await import('./bundle.mjs');
  const { buildPage } = await import('./page.mjs');
  for (const directory of [target, clientTarget]) rmSync(directory, { recursive: true, force: true });

  /** @type {(entry: string, outfile: string, options?: import('esbuild').BuildOptions) => Promise<string[]>} */
  const bundle = async (entry, outfile, options) =>
    Object.keys((await build({ ...options, ...bundleOptions, entryPoints: [entry], outfile })).metafile.inputs);
  const [groveEntry, clientEntry] = ['.config/scripts/library/grove.ts', '.config/scripts/library/client.ts'];
  const clientInputs = await bundle(clientEntry, join(clientTarget, 'index.js'), libraryOptions);
  const inputs = await Promise.all([
    bundle(groveEntry, join(target, 'index.js'), libraryOptions),
    bundleCli(join(target, 'cli', 'dist')),
    bundleReplica(join(target, 'replica', 'dist')),
    bundle('node_modules/rocksdb/leveldown.js', join(target, 'replica', 'rocksdb', 'index.js')),
  ]);

  const pageInputs = Object.keys((await buildPage(join(target, 'console'))).inputs);
  // A browser receives the page without the rest of the package, so the console serves its own notices.
  writeNotices(join(target, 'console', 'NOTICES.txt'), pageInputs);
  appendFileSync(join(target, 'console', 'main.js'), '/*! Licenses of the included libraries: /NOTICES.txt */\n');

  copyPrograms();
  copyBinding();
  const types = await declarationsOf([groveEntry, clientEntry]);
  writeClientPackage();
  for (const [n, directory] of [target, clientTarget].entries()) {
    writeFileSync(join(directory, 'index.d.ts'), types[n] ?? '');
    cpSync(join(root, 'proto', 'grove', 'v1'), join(directory, 'proto', 'grove', 'v1'), { recursive: true });
  }

  // The SBOM of a release is built from libraries.json.
  const native = nativeLibraries();
  const bundled = writeNotices(join(target, 'NOTICES.txt'), [...inputs.flat(), ...pageInputs], [nativeNotice(native)]);
  writeJson(join(target, 'libraries.json'), [...bundled, ...native]);
  writeJson(join(clientTarget, 'libraries.json'), writeNotices(join(clientTarget, 'NOTICES.txt'), clientInputs));
}

/** Copies the scripts that the replica loads at run time from its own directory. */
function copyPrograms() {
  /** @param {string[]} path */
  const copy = (...path) => cpSync(join(root, 'services', ...path), join(target, ...path), { recursive: true });
  copy('replica', 'check-native.cjs');
  for (const name of readdirSync(join(root, 'services', 'replica', 'native'))) {
    if (name.endsWith('.cjs') || name === 'notice.txt') copy('replica', 'native', name);
  }
  writeJson(join(target, 'replica', 'package.json'), { name: '@grove/replica', private: true });
}

/**
 * Copies the RocksDB binding into the package. If the binding were a dependency instead, its install script would compile it from source on
 * Node 22 and newer, even though the prebuilt binaries work on every Node version.
 */
function copyBinding() {
  const require = createRequire(import.meta.url);
  const { unpackBinary } = require(join(root, 'services', 'replica', 'native', 'bundled-binary.cjs'));
  const binding = join(root, 'node_modules', 'rocksdb');
  const to = join(target, 'replica', 'rocksdb');
  cpSync(join(binding, 'prebuilds'), join(to, 'prebuilds'), { recursive: true });
  cpSync(join(binding, 'LICENSE'), join(to, 'LICENSE'));
  const { name, version, license } = JSON.parse(readFileSync(join(binding, 'package.json'), 'utf8'));
  writeJson(join(to, 'package.json'), { name, version, license });
  for (const platform of ['linux-x64', 'linux-arm64']) unpackBinary(to, platform);
}

function writeClientPackage() {
  const { name, version, license, dependencies } = rootPackage;
  writeJson(join(clientTarget, 'package.json'), {
    name: `${name}-client`,
    version,
    description: 'The client of Grove, a distributed coordination service, without the server.',
    license,
    // Only the replica needs a later version.
    engines: { node: '>=26.1' },
    main: 'index.js',
    types: 'index.d.ts',
    exports: {
      '.': { types: './index.d.ts', default: './index.js' },
      './proto/*': './proto/*',
      './package.json': './package.json',
    },
    dependencies: { '@grpc/grpc-js': dependencies['@grpc/grpc-js'] },
  });
  cpSync(join(root, 'LICENSE'), join(clientTarget, 'LICENSE'));
  writeFileSync(
    join(clientTarget, 'README.md'),
    `# ${name}-client\n\nThe TypeScript client for Grove. The package \`${name}\` contains the same client, the \`grove\` command, the server and the manual.\n`,
  );
}

/** @type {(file: string, value: unknown) => void} */
function writeJson(file, value) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`);
}

// `npx grove` in a clone also runs `prepare`, every time, but needs only the CLI that `npm start` has built.
const isNpxInClone = process.env['npm_command'] === 'exec' && existsSync(join(root, 'services', 'cli', 'dist', 'grove.js'));
if (!isNpxInClone) await runMain(main);
