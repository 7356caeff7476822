import { execFileSync } from 'node:child_process';
import { build } from 'esbuild';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readDirectory, type Files } from '../pack';
import { ReleasedFile } from '../release';

/** Returns the files that the replica loads at run time, other than its bundle. */
function filesOfReplica(checkout: string): readonly string[] {
  const replica = 'services/replica';
  const native = readdirSync(join(checkout, replica, 'native'));
  const scripts = native.filter((name) => name.endsWith('.cjs')).map((name) => `native/${name}`);
  return ['package.json', 'check-native.cjs', ...scripts].map((name) => `${replica}/${name}`);
}

/** Returns the files that are recorded as they are: the Helm chart, and the Python and Go clients without their tests and tools. */
function sourceFiles(checkout: string): readonly string[] {
  const included = [ReleasedFile.chart, 'packages/python/src', 'packages/go'];
  const excluded = ['*_test.go', '*.md', '*.pyi', 'packages/go/tools', 'packages/go/examples'].map((pattern) => `:!${pattern}`);
  return execFileSync('git', ['ls-files', '--', ...included, ...excluded], { cwd: checkout, encoding: 'utf8' })
    .trimEnd()
    .split('\n');
}

/** The replica loads these worker threads and child processes from its own directory. */
const WORKERS = ['json-worker', 'password-worker', 'backup-program'];

/** Bundles each program of an installed checkout into one unminified file. Returns the bundles and the files that they need. */
export async function bundlePrograms(checkout: string): Promise<Files> {
  const directory = mkdtempSync(join(tmpdir(), 'grove-programs-'));
  const bundle = async (file: string, contents: string): Promise<void> => {
    await build({
      stdin: { contents, resolveDir: checkout, sourcefile: 'entry.ts', loader: 'ts' },
      outfile: join(directory, file),
      bundle: true,
      platform: 'node',
      target: 'node26',
      // The AWS SDK and age are large, and the tests use neither S3 nor encryption.
      external: ['rocksdb', '@aws-sdk/*', 'age-encryption'],
      logLevel: 'warning',
    });
  };
  try {
    await bundle(ReleasedFile.stateMachine, "export * as tree from '@grove/tree'; export * as wire from '@grove/wire';");
    await bundle(ReleasedFile.client, "export * from '@grove/typescript'; export * from '@grove/typescript/recipes';");
    await bundle(ReleasedFile.command, "export { run } from './services/cli/src/program';");
    await bundle(ReleasedFile.replica, "import './services/replica/src/main';");
    await bundle(ReleasedFile.configuration, "export { readConfiguration } from './services/replica/src/configuration/configuration';");
    for (const name of WORKERS) await bundle(`services/replica/dist/${name}.js`, `import './services/replica/src/${name}';`);
    const protocol = [...readDirectory(join(checkout, 'proto'))].filter(([path]) => /\.(proto|binpb)$/.test(path));
    const { version } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as { readonly version: string };
    return new Map([
      ...readDirectory(directory),
      // The programs read their version from this file.
      ['package.json', Buffer.from(JSON.stringify({ version }))],
      ...[...filesOfReplica(checkout), ...sourceFiles(checkout)].map((path) => [path, readFileSync(join(checkout, path))] as const),
      ...protocol.map(([path, bytes]) => [`proto/${path}`, bytes] as const),
    ]);
  } finally {
    rmSync(directory, { recursive: true });
  }
}
