/** Bundles the console's page (packages/console/page) into an HTML file, a style sheet, a script and its chunks. bundle.mjs calls this. */
import { copyFileSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { repositoryRoot } from './setup.mjs';

const sources = join(repositoryRoot, 'packages', 'console', 'page');

/** Writes the page into `outputDir`, and returns esbuild's metafile. */
export async function buildPage(outputDir) {
  const { metafile } = await build({
    entryPoints: [join(sources, 'main.tsx'), join(sources, 'style.css')],
    outdir: outputDir,
    absWorkingDir: repositoryRoot,
    bundle: true,
    splitting: true,
    chunkNames: '[name]-[hash]',
    minify: true,
    format: 'esm',
    target: ['chrome123', 'firefox120', 'safari17.5'],
    metafile: true,
    logLevel: 'warning',
  });
  // Remove the chunks of earlier builds, because the console serves every file in the directory.
  const current = new Set(['index.html', ...Object.keys(metafile.outputs).map((path) => basename(path))]);
  for (const name of readdirSync(outputDir)) if (!current.has(name)) rmSync(join(outputDir, name), { force: true });
  copyFileSync(join(sources, 'index.html'), join(outputDir, 'index.html'));
  return metafile;
}
