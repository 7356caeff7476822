import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { repositoryRoot } from '../../cluster/repository';

const HERE = join(repositoryRoot, 'test', 'bench', 'load');
const PACKAGES = join(repositoryRoot, 'packages');

let built: Promise<string> | null = null;

/** Bundles the load generator into one file, which avoids the overhead of calls through CommonJS export objects. */
export function builtGenerator(): Promise<string> {
  built ??= bundle(join(__dirname, 'generator-in-one.js'));
  return built;
}

async function bundle(outfile: string): Promise<string> {
  await build({
    entryPoints: [join(HERE, 'generator.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node26',
    alias: Object.fromEntries(
      readdirSync(PACKAGES).flatMap(
        (name) =>
          [
            [`@grove/${name}`, join(PACKAGES, name, 'src', 'index.ts')],
            [`@grove/${name}/dist`, join(PACKAGES, name, 'src')],
          ] as const,
      ),
    ),
    packages: 'external',
    logLevel: 'warning',
  });
  return outfile;
}
