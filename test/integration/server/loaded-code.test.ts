import { isAscii } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { freePorts } from '../../cluster/ports';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { withCluster } from '../../cluster/with-cluster';

const SERVER_BUNDLE = 'server-program.bundle.js';
/** The whole source stays in memory. If a new feature is optional, load it with `import()` instead of raising this limit. */
const SERVER_BUNDLE_BYTES_MAX = 2_420_000;
const ROCKSDB_LIBRARIES = ['abstract-leveldown', 'catering', 'is-buffer', 'level-supports', 'node-gyp-build', 'rocksdb'];
/** Each row is a library and its dependencies. */
const BUNDLED_LIBRARIES = [
  ['@exodus/bytes'],
  ['@noble/hashes'],
  ['commander'],
  [
    'pino',
    '@pinojs/redact',
    'on-exit-leak-free',
    'pino-std-serializers',
    'quick-format-unescaped',
    'safe-stable-stringify',
    'thread-stream',
  ],
  ['sonic-boom', 'atomic-sleep'],
  ['prom-client', '@opentelemetry/api', 'bintrees', 'tdigest'],
];

/** Returns the files that a replica has loaded after it has started, answered a scrape and shut down. */
async function loadedFiles(flags: Record<string, string>): Promise<string[]> {
  const nodeArgs = ['--require', join(__dirname, 'loaded-files.cjs')];
  const envOf = (dataDir: string) => ({ LOADED_FILES: `${dataDir}.loaded` });
  let files: string[] = [];
  await withCluster({ name: 'loaded-code', replicas: 1, flags, nodeArgs, envOf }, async (cluster) => {
    await (await fetch(cluster.httpUrl(1, '/metrics'))).text();
    await cluster.stopReplica(1);
    files = readFileSync(envOf(cluster.dataDirectory(1)).LOADED_FILES, 'utf8').split('\n');
  });
  return files;
}

const librariesIn = (text: string): string[] => [...new Set(text.match(/(?<=node_modules\/)(@[\w.-]+\/)?[\w.-]+/g))].sort();

test('a default replica loads only the server bundle and the native modules', async () => {
  const files = await loadedFiles({});
  const own = files.filter((file) => !file.includes('node_modules') && file.includes('/dist/'));
  expect(own.map((file) => basename(file))).toEqual(['replica.js', SERVER_BUNDLE]);
  // The name of koffi's native package depends on the platform.
  expect(librariesIn(files.join('\n')).filter((name) => !name.includes('koffi'))).toEqual(ROCKSDB_LIBRARIES);
});

test('the server bundle is small, takes one byte per character, and contains no other program or optional library', () => {
  const bundle = readFileSync(join(dirname(REPLICA_PROGRAM), SERVER_BUNDLE));
  expect(isAscii(bundle)).toBe(true);
  expect(bundle.length).toBeLessThan(SERVER_BUNDLE_BYTES_MAX);
  const sources = bundle.toString().match(/(?<=\/\/! )\S+$/gm) ?? [];
  expect(sources).toContain('services/replica/src/lifecycle.ts');
  expect(sources.filter((source) => /run-(recovery|worker|query-process)/.test(source))).toEqual([]);
  expect(librariesIn(sources.join('\n'))).toEqual(BUNDLED_LIBRARIES.flat().sort());
});

test('a replica with a token issuer loads the token library at startup, even if the issuer is unreachable', async () => {
  const [port] = await freePorts(1);
  const files = await loadedFiles({ 'token-issuer': `https://127.0.0.1:${port}` });
  expect(files.map((file) => basename(file))).toContain('jose.bundle.js');
});
