import { join } from 'node:path';
import { build } from 'esbuild';
import { repositoryRoot } from '../../cluster/repository';

let built: Promise<string> | null = null;

/** Bundles the load generator into one file, which avoids the overhead of calls through CommonJS export objects. */
export function builtGenerator(): Promise<string> {
  // At the depth of cluster/repository.ts, which finds the root from its own directory.
  built ??= bundle(join(repositoryRoot, '.grove', 'bench', 'generator.js'));
  return built;
}

async function bundle(outfile: string): Promise<string> {
  await build({
    entryPoints: [join(__dirname, 'generator.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node26',
    external: ['@grpc/*', 'protobufjs'],
    logLevel: 'warning',
  });
  return outfile;
}
