// @ts-check
/** Bundles the replica (services/replica/DESIGN.md) and the CLI (.config/DESIGN.md). If run directly, builds everything that a clone runs. */
import { mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { parse } from 'acorn';
import { simple as walk } from 'acorn-walk';
import { build, transform } from 'esbuild';
import { buildStamp } from './build-state.cjs';
import { buildPage } from './page.mjs';
import { repositoryRoot } from './setup.mjs';

const replicaSource = join(repositoryRoot, 'services', 'replica', 'src');
const cliSource = join(repositoryRoot, 'services', 'cli', 'src');
const { dependencies } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8'));
const target = 'node26';
/** Use `require`, so that Node.js does not start its ES module loader. */
const supported = { 'dynamic-import': false };

/** The options of all bundles. */
export const bundleOptions = /** @type {const} */ ({
  bundle: true,
  platform: 'node',
  target,
  absWorkingDir: repositoryRoot,
  external: Object.keys(dependencies),
  metafile: true,
  logLevel: 'warning',
});

/**
 * Bundles the replica, and the threads and processes that it starts.
 * @param {string} outdir
 * @returns {Promise<string[]>} The files that esbuild read, relative to the repository root.
 */
export async function bundleReplica(outdir) {
  const entryPoints = ['json-worker', 'kerberos-worker', 'password-worker', 'backup-program'].map((name) => join(replicaSource, name));
  const [inputs, { metafile }] = await Promise.all([
    bundleInParts(join(replicaSource, 'main.ts'), join(outdir, 'replica.js')),
    build({ ...bundleOptions, entryPoints, outdir }),
  ]);
  return [...inputs, ...Object.keys(metafile.inputs)];
}

/**
 * Every module that `entry` loads with `import()` or `require()` becomes a bundle of its own next to `outfile`, because V8 keeps the source
 * of a whole file in memory. Bundles share no modules, so such a module must not share state with the code that loads it.
 * @type {(entry: string, outfile: string) => Promise<string[]>}
 */
async function bundleInParts(entry, outfile) {
  /** @type {Map<string, string>} The entry point of each separate bundle, by file name. */
  const separate = new Map();
  /** @type {(args: import('esbuild').OnResolveArgs) => import('esbuild').OnResolveResult | null} */
  const resolve = ({ kind, path, importer }) => {
    const isLazy = kind === 'dynamic-import' || (kind === 'require-call' && importer.endsWith('.ts'));
    // https-proxy-agent imports `kerberos` for an option that Grove does not set.
    if (!isLazy || isBuiltin(path) || path === 'kerberos') return null;
    const name = `${basename(path, '.ts')}.bundle.js`;
    separate.set(name, createRequire(importer).resolve(path));
    return { path: `./${name}`, external: true };
  };
  const { metafile, outputFiles } = await build({
    ...bundleOptions,
    entryPoints: [entry],
    supported,
    // The filter skips static imports of Grove's modules, which have no file extension.
    plugins: [{ name: 'separate-bundles', setup: (plugin) => plugin.onResolve({ filter: /^[^.@]|\.ts$/ }, resolve) }],
    write: false,
  });
  const inputs = Object.keys(metafile.inputs);
  const parts = Promise.all([...separate].map(([name, path]) => bundleInParts(path, join(dirname(outfile), name))));
  await Promise.all(outputFiles.map(({ text }) => writeCompact(outfile, text, inputs)));
  return [...inputs, ...(await parts).flat()];
}

/**
 * Bundles the CLI. `grove.js` is its launcher. Beside it are a chunk for each module that is loaded with `import()`, and chunks with the
 * code that these share.
 * @param {string} outdir
 * @returns {Promise<string[]>} The files that esbuild read, relative to the repository root.
 */
export async function bundleCli(outdir) {
  const { metafile, outputFiles } = await build({
    ...bundleOptions,
    entryPoints: [join(cliSource, 'main.ts')],
    outdir,
    entryNames: '[name].bundle',
    chunkNames: '[name]-[hash].bundle',
    // esbuild splits only ES modules, so the chunks are converted afterwards.
    format: 'esm',
    splitting: true,
    plugins: [childProcessOnFirstUse],
    write: false,
  });
  const inputs = Object.keys(metafile.inputs);
  await Promise.all([
    ...outputFiles.map(({ path, text }) => writeCompact(path, text, inputs, { format: 'cjs', banner: '"use strict";' })),
    build({ ...bundleOptions, entryPoints: [join(cliSource, 'launcher', 'launch.ts')], outfile: join(outdir, 'grove.js') }),
  ]);
  return inputs;
}

/**
 * commander has a default import of this module. Converted to CommonJS, that would copy the exports, and so defeat the launcher's loading
 * on first use.
 * @type {import('esbuild').Plugin}
 */
const childProcessOnFirstUse = {
  name: 'child-process',
  setup(plugin) {
    plugin.onResolve({ filter: /^node:child_process$/ }, ({ path, importer }) =>
      importer.includes('commander') ? { path, namespace: 'lazy' } : null,
    );
    plugin.onLoad({ filter: /./, namespace: 'lazy' }, ({ path }) => ({ contents: `export default require('${path}');` }));
  },
};

/**
 * Writes a bundle without indentation, and with no comments but those that name its source files. The result is ASCII: a single character
 * outside Latin-1 would double the memory that the source takes.
 *
 * esbuild turns each top-level `const` into a `var`, which V8 loads at each use instead of inlining the value. This function restores them.
 * @type {(file: string, text: string, inputs: string[], options?: import('esbuild').TransformOptions) => Promise<void>}
 */
async function writeCompact(file, text, inputs, options = {}) {
  /** @type {import('acorn').Comment[]} */
  const comments = [];
  const program = parse(text, { ecmaVersion: 'latest', sourceType: options.format ? 'module' : 'script', onComment: comments });
  const assigned = new Set();
  walk(program, {
    AssignmentExpression: ({ left }) => assigned.add(left.type === 'Identifier' && left.name),
    UpdateExpression: ({ argument }) => assigned.add(argument.type === 'Identifier' && argument.name),
  });
  const names = new Set(inputs);
  const headings = comments.filter(({ value }) => names.has(value.trim()));
  /** @type {(node: import('acorn').Program['body'][number]) => boolean} A library may read a `var` before its declaration. */
  const isConstant = (node) =>
    node.type === 'VariableDeclaration' &&
    node.declarations.every(({ id, init }) => init && !(id.type === 'Identifier' && assigned.has(id.name))) &&
    headings.findLast(({ start }) => start < node.start)?.value.endsWith('.ts') === true;
  const edits = [
    ...headings.map(({ start }) => ({ start, before: '//', after: '//!' })),
    ...program.body.filter(isConstant).map(({ start }) => ({ start, before: 'var', after: 'const' })),
  ].toSorted((one, other) => one.start - other.start);
  const edited = edits.map(({ start, before, after }, n) => after + text.slice(start + before.length, edits[n + 1]?.start));
  const { code } = await transform(text.slice(0, edits[0]?.start) + edited.join(''), {
    ...{ platform: 'node', target, supported, minifyWhitespace: true, lineLimit: 100 },
    logOverride: { 'assign-to-constant': 'error' },
    ...options,
  });
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, code, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
}

if (import.meta.main) {
  const startedAt = new Date();
  const dist = (/** @type {string} */ workspace) => join(repositoryRoot, workspace, 'dist');
  rmSync(dist('services/cli'), { recursive: true, force: true });
  await Promise.all([
    bundleReplica(dist('services/replica')),
    bundleCli(dist('services/cli')),
    build({ ...bundleOptions, entryPoints: [join(cliSource, 'npm-start.ts')], outdir: dist('services/cli') }),
    buildPage(join(dist('packages/console'), 'page')),
  ]).catch((error) => {
    // esbuild has printed its own errors.
    if (error.errors === undefined) throw error;
    process.exit(1);
  });
  writeFileSync(buildStamp, '');
  utimesSync(buildStamp, startedAt, startedAt);
}
