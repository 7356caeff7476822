import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startReplica } from '@grove/local-cluster';
import { repositoryRoot } from '../../cluster/repository';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const SLOW_NODE_MODULES = /^node:(child_process|crypto|http|http2|https|readline|tls)$/;
/** The files that declare commands, which every run loads. */
const DECLARATION = /-(commands?|options)$|^shell\/scripts$/;
/** A package does not count as loaded if only single files are imported from it, such as an error class or a help text. */
const FEW_FILES = 5;

const directory = mkdtempSync(join(tmpdir(), 'grove-loaded-code-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Runs the command, and returns the names of what it has loaded. A failure here means that every command starts more slowly. */
async function loadedBy(...args: string[]): Promise<Record<'handlers' | 'packages' | 'libraries' | 'slowNodeModules', string[]>> {
  const env = { HOME: directory, LOADED_MODULES: join(directory, 'loaded') };
  await promisify(execFile)(process.execPath, ['--require', join(__dirname, 'loaded-modules.cjs'), GROVE, ...args], { env });
  const modules = readFileSync(env.LOADED_MODULES, 'utf8').split('\n');
  const matches = (pattern: RegExp): string[] => [...new Set(modules.flatMap((name) => pattern.exec(name)?.[1] ?? []))].sort();
  const filesOf = (name: string): number => modules.filter((each) => each.startsWith(`packages/${name}/`)).length;
  return {
    handlers: matches(/^services\/cli\/src\/commands\/(.+\/.+)\.ts$/).filter((name) => !DECLARATION.test(name)),
    packages: matches(/^packages\/([^/]+)\/src\//).filter((name) => filesOf(name) > FEW_FILES),
    libraries: matches(/node_modules\/((?:@[^/]+\/)?[^/]+)/),
    slowNodeModules: matches(SLOW_NODE_MODULES),
  };
}

test('--help loads no command and no client, and writes the code cache', async () => {
  expect(await loadedBy('--help')).toEqual({
    handlers: [],
    packages: ['wire'],
    libraries: ['commander', 'fast-string-truncated-width'],
    slowNodeModules: [],
  });
  expect(readdirSync(join(directory, '.cache', 'grove', 'code'))).toHaveLength(1);
});

test('get loads its own command and the client, but not grpc-js, proto-loader or protobufjs, even with several endpoints', async () => {
  const replica = await startReplica();
  const endpoints = [...replica.endpoints, ...replica.endpoints].join(',');
  expect(await loadedBy('--endpoints', endpoints, 'get', '/').finally(() => replica.stop())).toEqual({
    handlers: ['znode/znode'],
    packages: ['http2', 'platform', 'typescript', 'wire'],
    libraries: ['@exodus/bytes', 'commander', 'fast-string-truncated-width'],
    slowNodeModules: [],
  });
});
