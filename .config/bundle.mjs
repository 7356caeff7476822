/**
 * Puts the replica's program with all that it uses into one file, `services/replica/dist/replica.js`, which is what runs. Why: services/replica/DESIGN.md, "One file".
 *
 * By hand: `node .config/bundle.mjs`, behind the build. It builds the page of the console as well (page.mjs).
 */
import { existsSync, readFileSync, readdirSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensurePageBuilt } from './page.mjs';
import { repositoryRoot } from './setup.mjs';

const replica = join(repositoryRoot, 'services', 'replica');
const bundle = join(replica, 'dist', 'replica.js');

/** Bundles where something is newer. */
export async function ensureBundled() {
  if (existsSync(bundle) && statSync(bundle).mtimeMs > newestInput()) return;
  const { build } = await import('esbuild');
  await build({ ...bundleOptions(), entryPoints: [join(replica, 'src', 'main.ts')], outfile: bundle });
  await restoreConstants(bundle);
}

/** esbuild makes a `var` of every constant at the top of a module, which V8 then loads at each use instead of compiling it in. */
export async function restoreConstants(file) {
  /** Of the source at hand; null for a library, which stays as it is. */
  let variables = null;
  const lines = readFileSync(file, 'utf8')
    .split('\n')
    .map((line) => {
      const source = /^\/\/ (\S+\.\w+)$/.exec(line)?.[1];
      if (source !== undefined) variables = /^(packages|services)\/.*\.ts$/.test(source) ? variablesOf(source) : null;
      const name = /^var (\w+|\{.*?\}) = /.exec(line)?.[1];
      // esbuild appends a number to a name that two modules use.
      const isConstant = name !== undefined && variables?.every((variable) => !name.startsWith(variable));
      return isConstant ? line.replace('var', 'const') : line;
    });
  const text = lines.join('\n');
  // A constant that is assigned to fails the build.
  await (await import('esbuild')).transform(text, { logOverride: { 'assign-to-constant': 'error' } });
  writeFileSync(file, text);
}

function variablesOf(source) {
  return readFileSync(join(repositoryRoot, source), 'utf8').match(/(?<=^(?:export )?let )\w+/gm) ?? [];
}

/** How esbuild puts a program of ours into one file. */
export function bundleOptions() {
  return {
    bundle: true,
    platform: 'node',
    target: 'node20',
    absWorkingDir: repositoryRoot,
    // From their sources, so that one module's function calls another's without an object between them.
    alias: Object.fromEntries(packages().map((name) => [`@grove/${name}`, join(repositoryRoot, 'packages', name, 'src', 'index.ts')])),
    logLevel: 'warning',
  };
}

/** What the compiler has written stands for the sources: they are compiled first. */
function newestInput() {
  const folders = [...packages().map((name) => join(repositoryRoot, 'packages', name)), replica].map((folder) => join(folder, 'dist'));
  const files = [join(repositoryRoot, 'package-lock.json'), fileURLToPath(import.meta.url)];
  for (const folder of folders) {
    for (const name of readdirSync(folder, { recursive: true })) if (name.endsWith('.js')) files.push(join(folder, name));
  }
  return Math.max(...files.filter((file) => file !== bundle).map((file) => statSync(file).mtimeMs));
}

function packages() {
  return readdirSync(join(repositoryRoot, 'packages')).filter((name) => existsSync(join(repositoryRoot, 'packages', name, 'package.json')));
}

if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  await ensurePageBuilt();
  await ensureBundled();
}
