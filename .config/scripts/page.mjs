/** Bundles the console's page (packages/console/page) into an HTML file, a style sheet, a script and its chunks. bundle.mjs calls this. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { repositoryRoot } from './setup.mjs';
import { sourceAliases } from './workspace-sources.mjs';

const sources = join(repositoryRoot, 'packages', 'console', 'page');
/** Code that the page shares with the CLI. */
const diagnosis = join(repositoryRoot, 'packages', 'diagnosis', 'src');
const built = join(repositoryRoot, 'packages', 'console', 'dist', 'page');

/** Rebuilds the page if any source file is newer than the built page. */
export async function ensurePageBuilt() {
  const main = join(built, 'main.js');
  const inputs = [sources, diagnosis].flatMap((directory) =>
    readdirSync(directory, { recursive: true }).map((name) => join(directory, name)),
  );
  inputs.push(join(repositoryRoot, 'package-lock.json'), fileURLToPath(import.meta.url));
  if (!existsSync(main) || inputs.some((file) => statSync(file).mtimeMs >= statSync(main).mtimeMs)) await buildPage(built);
}

/** Writes the page into `outputDir`, and returns esbuild's metafile. */
export async function buildPage(outputDir) {
  const { build } = await import('esbuild');
  const { metafile } = await build({
    entryPoints: [join(sources, 'main.tsx'), join(sources, 'style.css')],
    outdir: outputDir,
    absWorkingDir: repositoryRoot,
    alias: sourceAliases(),
    bundle: true,
    splitting: true,
    chunkNames: '[name]-[hash]',
    minify: true,
    format: 'esm',
    target: ['chrome123', 'firefox120', 'safari17.5'],
    jsx: 'automatic',
    jsxImportSource: 'preact',
    metafile: true,
    logLevel: 'warning',
  });
  mkdirSync(outputDir, { recursive: true });
  // Remove the chunks of earlier builds, because the console serves every file in the directory.
  const current = new Set(['index.html', ...Object.keys(metafile.outputs).map((path) => basename(path))]);
  for (const name of readdirSync(outputDir)) if (!current.has(name)) rmSync(join(outputDir, name), { force: true });
  copyFileSync(join(sources, 'index.html'), join(outputDir, 'index.html'));
  return metafile;
}
