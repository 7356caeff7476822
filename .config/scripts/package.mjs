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
import { dirname, join, relative } from 'node:path';
import { bundleCli, bundleOptions, bundleReplica } from './bundle.mjs';
import { libraryOptions } from './library/options.mjs';
import { buildPage } from './page.mjs';
import { ensureCompiled, ensureInstalled, repositoryRoot as root, SetupError } from './setup.mjs';
import { nativeLibraries, nativeNotice } from './native-libraries.mjs';
import { writeNotices } from './notices.mjs';
import { assertOnlySources } from './workspace-sources.mjs';

const rootPackage = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const target = join(root, 'dist', 'grove');
const clientTarget = join(root, 'dist', 'client');
const external = Object.keys(rootPackage.dependencies);

/**
 * The export statements of an entry point, used for both the JavaScript and the type declarations. `from` locates a workspace package.
 * @typedef {(from: (name: string) => string) => string} Statements
 */

/** @type {Statements} */
const exportClient = (from) => `export * from '${from('client')}';\nexport * from '${from('recipes')}';\n`;
/** @type {Statements} */
const exportLocal = (from) =>
  `export { startCluster, startReplica, StartError } from '${from('local-cluster')}';
export type { ClusterOptions, LocalCluster, LocalReplica, ReplicaOptions } from '${from('local-cluster')}';
`;

async function main() {
  await ensureInstalled();
  const { build } = await import('esbuild');
  await ensureCompiled('packages/recipes', 'packages/local-cluster');
  for (const directory of [target, clientTarget]) rmSync(directory, { recursive: true, force: true });

  /** @type {Set<string>} */
  const inputs = new Set();
  /** @type {(file: string, input: import('esbuild').BuildOptions) => Promise<string[]>} */
  const bundle = async (file, input) => {
    const { metafile } = await build({ ...bundleOptions(), ...input, outfile: file, external, metafile: true });
    for (const path of Object.keys(metafile.inputs)) inputs.add(path);
    return Object.keys(metafile.inputs);
  };
  /** @type {(...statements: Statements[]) => import('esbuild').BuildOptions} */
  const exporting = (...statements) => ({
    ...libraryOptions,
    stdin: { contents: statements.map((statement) => statement((name) => `@grove/${name}`)).join(''), resolveDir: root, loader: 'ts' },
  });
  /** @param {string[]} path */
  const from = (...path) => ({ entryPoints: [join(root, ...path)] });

  await bundle(join(target, 'index.js'), exporting(exportClient, exportLocal));
  const clientInputs = await bundle(join(clientTarget, 'index.js'), exporting(exportClient));
  for (const path of await bundleCli(join(target, 'cli', 'dist', 'grove.js'))) inputs.add(path);
  for (const path of await bundleReplica(join(target, 'replica', 'dist', 'replica.js'))) inputs.add(path);
  for (const thread of ['json-worker', 'kerberos-worker', 'password-worker', 'backup-program']) {
    await bundle(join(target, 'replica', 'dist', `${thread}.js`), from('services', 'replica', 'src', `${thread}.ts`));
  }
  await bundle(join(target, 'replica', 'rocksdb', 'index.js'), from('node_modules', 'rocksdb', 'leveldown.js'));

  const pageInputs = Object.keys((await buildPage(join(target, 'console'))).inputs);
  // A browser receives the page without the rest of the package, so the console serves its own notices.
  writeNotices(join(target, 'console', 'NOTICES.txt'), pageInputs);
  appendFileSync(join(target, 'console', 'main.js'), '/*! Licenses of the included libraries: /NOTICES.txt */\n');
  for (const path of pageInputs) inputs.add(path);
  assertOnlySources(inputs);

  copyPrograms();
  copyBinding();
  copyTypes(target, ['client', 'recipes', 'lock-rules', 'local-cluster', 'wire'], exportClient, exportLocal);
  copyTypes(clientTarget, ['client', 'recipes', 'lock-rules', 'wire'], exportClient);
  writeClientPackage();
  for (const directory of [target, clientTarget]) {
    cpSync(join(root, 'proto', 'grove', 'v1'), join(directory, 'proto', 'grove', 'v1'), { recursive: true });
  }

  // The SBOM of a release is built from libraries.json.
  const native = nativeLibraries();
  const bundled = writeNotices(join(target, 'NOTICES.txt'), inputs, [nativeNotice(native)]);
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

/**
 * Copies the compiled type declarations, and rewrites imports of workspace packages as relative paths.
 * @type {(targetDir: string, packages: string[], ...statements: Statements[]) => void}
 */
function copyTypes(targetDir, packages, ...statements) {
  for (const name of packages) {
    const source = join(root, 'packages', name, 'dist');
    for (const file of readdirSync(source, { recursive: true, encoding: 'utf8' })) {
      if (!file.endsWith('.d.ts') || file.startsWith('testing')) continue;
      const to = join(targetDir, 'types', name, file);
      const text = readFileSync(join(source, file), 'utf8')
        .replace(/['"]@grove\/([\w-]+)['"]/g, (_, other) => `'${importPath(dirname(to), join(targetDir, 'types', other, 'index'))}'`)
        .replace(/\n\/\/# sourceMappingURL=.*/, '');
      mkdirSync(dirname(to), { recursive: true });
      writeFileSync(to, text);
    }
  }
  writeFileSync(join(targetDir, 'types', 'index.d.ts'), statements.map((statement) => statement((name) => `./${name}/index`)).join(''));
}

/** @type {(from: string, to: string) => string} */
function importPath(from, to) {
  const path = relative(from, to).replaceAll('\\', '/');
  return path.startsWith('.') ? path : `./${path}`;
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
    types: 'types/index.d.ts',
    exports: {
      '.': { types: './types/index.d.ts', default: './index.js' },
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

try {
  // `npx grove` in a clone also runs `prepare`, every time, but needs only the CLI that `npm start` has built.
  const isNpxInClone = process.env['npm_command'] === 'exec' && existsSync(join(root, 'services', 'cli', 'dist', 'grove.js'));
  if (!isNpxInClone) await main();
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  console.error(`grove: ${error.message}`);
  process.exitCode = 1;
}
