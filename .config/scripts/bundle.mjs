// @ts-check
/**
 * Bundles the replica and its dependencies into `services/replica/dist/replica.js`, which a replica process executes, and the bundles
 * that it loads. See services/replica/DESIGN.md. Also bundles the CLI into `services/cli/dist/grove.js` and its chunks. See .config/DESIGN.md.
 *
 * Run `node .config/scripts/bundle.mjs` after compiling. It also builds the web console's page (page.mjs).
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensurePageBuilt } from './page.mjs';
import { repositoryRoot } from './setup.mjs';
import { packages, sourceAliases } from './workspace-sources.mjs';

const replica = join(repositoryRoot, 'services', 'replica');
const replicaBundle = join(replica, 'dist', 'replica.js');
const cliBundle = join(repositoryRoot, 'services', 'cli', 'dist', 'grove.js');
/** The line that esbuild writes before the code of each source file. */
const SOURCE_COMMENT = /^\/\/ (\S+\.\w+)$/;

/** Rebuilds each bundle that is older than one of its input files. */
export async function ensureBundled() {
  /** @type {(bundle: string) => boolean} */
  const isStale = (bundle) => !existsSync(bundle) || statSync(bundle).mtimeMs < newestInput(bundle);
  await Promise.all([isStale(replicaBundle) && bundleReplica(replicaBundle), isStale(cliBundle) && bundleCli(cliBundle)]);
}

/**
 * Bundles the replica. Every module that it loads with `import()` or `require()` becomes a bundle of its own next to `outfile`, because V8
 * keeps the source of a whole file in memory. Bundles share no modules, so such a module must not share state with the code that loads it.
 * @param {string} outfile
 * @param {string} entry
 * @returns {Promise<string[]>} The files that esbuild read, relative to the repository root.
 */
export async function bundleReplica(outfile, entry = join(replica, 'src', 'main.ts')) {
  const { build } = await import('esbuild');
  /** @type {Map<string, string>} The entry point of each separate bundle, by file name. */
  const separate = new Map();
  /** @type {(args: import('esbuild').OnResolveArgs) => import('esbuild').OnResolveResult | null} */
  const resolve = ({ kind, path, importer, resolveDir }) => {
    const isLazy = kind === 'dynamic-import' || (kind === 'require-call' && importer.endsWith('.ts'));
    // https-proxy-agent imports `kerberos` for an option that Grove does not set.
    if (!isLazy || isBuiltin(path) || path === 'kerberos') return null;
    const name = `${basename(path, '.js')}.bundle.js`;
    separate.set(name, path.startsWith('.') ? join(resolveDir, path) : createRequire(join(resolveDir, name)).resolve(path));
    return { path: `./${name}`, external: true };
  };
  const { metafile, outputFiles } = await build({
    ...bundleOptions(),
    entryPoints: [entry],
    // Use `require`, so that Node.js does not start its ES module loader.
    supported: { 'dynamic-import': false },
    // The filter skips static imports of Grove's modules, which have no file extension.
    plugins: [{ name: 'separate-bundles', setup: (plugin) => plugin.onResolve({ filter: /^[^.]|\.js$/ }, resolve) }],
    metafile: true,
    write: false,
  });
  const inputs = await Promise.all([...separate].map(([name, path]) => bundleReplica(join(dirname(outfile), name), path)));
  const text = textOf(outputFiles);
  // Written last, because its modification time tells whether all bundles are current.
  mkdirSync(dirname(outfile), { recursive: true });
  writeFileSync(outfile, await compact(restoreConstants(text)), { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  return [...Object.keys(metafile.inputs), ...inputs.flat()];
}

/**
 * Bundles the CLI. `outfile` is its launcher. Beside it are a chunk for each module that is loaded with `import()`, and chunks with the code
 * that these share.
 * @param {string} outfile
 * @returns {Promise<string[]>} The files that esbuild read, relative to the repository root.
 */
export async function bundleCli(outfile) {
  const { build, transform } = await import('esbuild');
  const source = join(repositoryRoot, 'services', 'cli', 'src');
  const outdir = dirname(outfile);
  const { metafile, outputFiles } = await build({
    ...bundleOptions(),
    entryPoints: [join(source, 'main.ts')],
    external: Object.keys(JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')).dependencies),
    outdir,
    entryNames: '[name].bundle',
    chunkNames: '[name]-[hash].bundle',
    // esbuild splits only ES modules, so the chunks are converted afterwards.
    format: 'esm',
    splitting: true,
    metafile: true,
    write: false,
  });
  const { platform, target } = bundleOptions();
  const chunks = outputFiles.map(async ({ path, text }) => {
    /** @type {import('esbuild').TransformOptions} */
    const options = {
      platform,
      target,
      format: 'cjs',
      minifyWhitespace: true,
      lineLimit: 100,
      supported: { 'dynamic-import': false },
      banner: '"use strict";',
    };
    // A converted default import copies the module's exports, which would defeat the launcher's loading on first use.
    const lazy = text.replace(/^import (\w+) from ("node:child_process");$/gm, 'const $1 = require($2);');
    return { path, code: (await transform(keepSourceComments(lazy), options)).code };
  });
  const converted = await Promise.all(chunks);
  mkdirSync(outdir, { recursive: true });
  for (const name of readdirSync(outdir)) if (name.endsWith('.bundle.js')) rmSync(join(outdir, name));
  for (const { path, code } of converted) writeFileSync(path, code);
  // Written last, because its modification time tells whether all chunks are current.
  const launcher = await build({ ...bundleOptions(), entryPoints: [join(source, 'launcher', 'launch.ts')], outfile, write: false });
  writeFileSync(outfile, textOf(launcher.outputFiles));
  return Object.keys(metafile.inputs);
}

/** @type {(outputFiles: import('esbuild').OutputFile[]) => string} */
function textOf(outputFiles) {
  return outputFiles.map(({ text }) => text).join('');
}

/**
 * Turns the comments that name the source files into comments that esbuild preserves.
 * @param {string} text
 * @returns {string}
 */
function keepSourceComments(text) {
  return text.replace(new RegExp(SOURCE_COMMENT, 'gm'), '//! $1');
}

/**
 * Removes comments and indentation, but keeps all names and the comments that name the source files. The result is ASCII: a single character
 * outside Latin-1 would double the memory that the source takes.
 * @param {string} text
 * @returns {Promise<string>}
 */
async function compact(text) {
  const { transform } = await import('esbuild');
  const { code } = await transform(keepSourceComments(text), {
    minifyWhitespace: true,
    lineLimit: 100,
    target: bundleOptions().target,
    // Fails the build if a restored constant is assigned to.
    logOverride: { 'assign-to-constant': 'error' },
  });
  return code;
}

/**
 * Turns top-level `var` declarations back into `const`. esbuild emits `var`, which V8 loads at each use instead of inlining the value.
 * @param {string} text
 * @returns {string}
 */
function restoreConstants(text) {
  /**
   * The names of the `let` variables in the current source file. Null if the file belongs to a library, whose declarations are left
   * unchanged.
   * @type {string[] | null}
   */
  let variables = null;
  return text
    .split('\n')
    .map((line) => {
      const source = SOURCE_COMMENT.exec(line)?.[1];
      if (source !== undefined) variables = /^(packages|services)\/.*\.ts$/.test(source) ? variablesOf(source) : null;
      const name = /^var (\w+|\{.*?\}) = /.exec(line)?.[1];
      // Match by prefix, because esbuild appends a number to a name if two modules both use that name.
      const isConstant = name !== undefined && variables?.every((variable) => !name.startsWith(variable));
      return isConstant ? line.replace('var', 'const') : line;
    })
    .join('\n');
}

/** @type {(source: string) => string[]} */
function variablesOf(source) {
  return readFileSync(join(repositoryRoot, source), 'utf8').match(/(?<=^(?:export )?let )\w+/gm) ?? [];
}

/** Returns the esbuild options shared by all bundles. */
export function bundleOptions() {
  return /** @type {const} */ ({
    bundle: true,
    platform: 'node',
    target: 'node26',
    absWorkingDir: repositoryRoot,
    // Bundle packages from source, so that calls between modules are direct and do not go through an exports object.
    alias: sourceAliases(),
    logLevel: 'warning',
  });
}

/**
 * Returns the newest modification time of the bundle's inputs. It checks the compiler output instead of the sources, because the sources
 * are always compiled before bundling.
 * @param {string} bundle A bundle in the `dist` directory of its service.
 */
function newestInput(bundle) {
  const directories = [...packages().map((name) => join(repositoryRoot, 'packages', name, 'dist')), dirname(bundle)];
  const files = [join(repositoryRoot, 'package-lock.json'), fileURLToPath(import.meta.url)];
  for (const directory of directories) {
    for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }))
      if (name.endsWith('.js')) files.push(join(directory, name));
  }
  return Math.max(...files.filter((file) => file !== bundle).map((file) => statSync(file).mtimeMs));
}

if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  await ensurePageBuilt();
  await ensureBundled();
}
