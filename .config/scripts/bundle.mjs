/**
 * Bundles the replica and its dependencies into `services/replica/dist/replica.js`, which a replica process executes, and the bundles
 * that it loads. See services/replica/DESIGN.md.
 *
 * Run `node .config/scripts/bundle.mjs` after compiling. It also builds the web console's page (page.mjs).
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensurePageBuilt } from './page.mjs';
import { repositoryRoot } from './setup.mjs';
import { packages, sourceAliases } from './workspace-sources.mjs';

const replica = join(repositoryRoot, 'services', 'replica');
const bundle = join(replica, 'dist', 'replica.js');
/** The line that esbuild writes before the code of each source file. */
const SOURCE_COMMENT = /^\/\/ (\S+\.\w+)$/;

/** Rebuilds the bundle if any input file is newer than the bundle. */
export async function ensureBundled() {
  if (existsSync(bundle) && statSync(bundle).mtimeMs >= newestInput()) return;
  await bundleReplica(bundle);
}

/**
 * Bundles the replica. Every module that it loads with `import()` becomes a bundle of its own next to `outfile`, because V8 keeps the source
 * of a whole file in memory. Bundles share no modules, so such a module must not share state with the code that loads it.
 * @param {string} outfile
 * @param {string} entry
 * @returns {Promise<string[]>} The files that esbuild read, relative to the repository root.
 */
export async function bundleReplica(outfile, entry = join(replica, 'src', 'main.ts')) {
  const { build } = await import('esbuild');
  /** @type {Map<string, string>} The entry point of each separate bundle, by file name. */
  const separate = new Map();
  /** @type {(args: import('esbuild').OnResolveArgs) => import('esbuild').OnResolveResult | null} */
  const resolve = ({ kind, path, resolveDir }) => {
    if (kind !== 'dynamic-import' || isBuiltin(path)) return null;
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
  // Written last, because its modification time tells whether all bundles are current.
  mkdirSync(dirname(outfile), { recursive: true });
  writeFileSync(outfile, await compact(restoreConstants(outputFiles[0].text)), {
    mode: outputFiles[0].text.startsWith('#!') ? 0o755 : 0o644,
  });
  return [...Object.keys(metafile.inputs), ...inputs.flat()];
}

/**
 * Removes comments and indentation, but keeps all names and the comments that name the source files. The result is ASCII: a single character
 * outside Latin-1 would double the memory that the source takes.
 * @param {string} text
 * @returns {Promise<string>}
 */
async function compact(text) {
  const { transform } = await import('esbuild');
  const { code } = await transform(text.replace(new RegExp(SOURCE_COMMENT, 'gm'), '//! $1'), {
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

function variablesOf(source) {
  return readFileSync(join(repositoryRoot, source), 'utf8').match(/(?<=^(?:export )?let )\w+/gm) ?? [];
}

/** Returns the esbuild options shared by all bundles. */
export function bundleOptions() {
  return {
    bundle: true,
    platform: 'node',
    target: 'node20',
    absWorkingDir: repositoryRoot,
    // Bundle packages from source, so that calls between modules are direct and do not go through an exports object.
    alias: sourceAliases(),
    logLevel: 'warning',
  };
}

/**
 * Returns the newest modification time of the bundle's inputs. It checks the compiler output instead of the sources, because the sources
 * are always compiled before bundling.
 */
function newestInput() {
  const directories = [...packages().map((name) => join(repositoryRoot, 'packages', name)), replica].map((directory) =>
    join(directory, 'dist'),
  );
  const files = [join(repositoryRoot, 'package-lock.json'), fileURLToPath(import.meta.url)];
  for (const directory of directories) {
    for (const name of readdirSync(directory, { recursive: true })) if (name.endsWith('.js')) files.push(join(directory, name));
  }
  return Math.max(...files.filter((file) => file !== bundle).map((file) => statSync(file).mtimeMs));
}

if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  await ensurePageBuilt();
  await ensureBundled();
}
