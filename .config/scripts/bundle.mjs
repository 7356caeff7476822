/**
 * Bundles the replica and its dependencies into `services/replica/dist/replica.js`, which is the file that a replica process executes. See
 * services/replica/DESIGN.md.
 *
 * Run `node .config/scripts/bundle.mjs` after compiling. It also builds the web console's page (page.mjs).
 */
import { existsSync, readFileSync, readdirSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensurePageBuilt } from './page.mjs';
import { repositoryRoot } from './setup.mjs';
import { packages, sourceAliases } from './workspace-sources.mjs';

const replica = join(repositoryRoot, 'services', 'replica');
const bundle = join(replica, 'dist', 'replica.js');

/** Rebuilds the bundle if any input file is newer than the bundle. */
export async function ensureBundled() {
  if (existsSync(bundle) && statSync(bundle).mtimeMs > newestInput()) return;
  const { build } = await import('esbuild');
  await build({ ...bundleOptions(), entryPoints: [join(replica, 'src', 'main.ts')], outfile: bundle });
  await restoreConstants(bundle);
}

/** Turns top-level `var` declarations back into `const`. esbuild emits `var`, which V8 loads at each use instead of inlining the value. */
export async function restoreConstants(file) {
  /**
   * The names of the `let` variables in the current source file. Null if the file belongs to a library, whose declarations are left
   * unchanged.
   */
  let variables = null;
  const lines = readFileSync(file, 'utf8')
    .split('\n')
    .map((line) => {
      const source = /^\/\/ (\S+\.\w+)$/.exec(line)?.[1];
      if (source !== undefined) variables = /^(packages|services)\/.*\.ts$/.test(source) ? variablesOf(source) : null;
      const name = /^var (\w+|\{.*?\}) = /.exec(line)?.[1];
      // Match by prefix, because esbuild appends a number to a name if two modules both use that name.
      const isConstant = name !== undefined && variables?.every((variable) => !name.startsWith(variable));
      return isConstant ? line.replace('var', 'const') : line;
    });
  const text = lines.join('\n');
  // Fails the build if a restored constant is assigned to.
  await (await import('esbuild')).transform(text, { logOverride: { 'assign-to-constant': 'error' } });
  writeFileSync(file, text);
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
