import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const DIRECTORIES = 30;
const FILES_PER_DIRECTORY = 10;

describe('grove import and grove export', () => {
  test('a directory tree round-trips byte for byte while a replica and the leader are killed', async () => {
    await withCluster({ name: 'import-export' }, async (cluster) => {
      const source = join(cluster.directory, 'source');
      makeTree(source);
      const before = (await cluster.status(1)).znodes;
      const leader = await cluster.leader();

      const importing = grove(['--endpoints', cluster.endpoints().join(','), 'import', source, '/tree']);
      await until('the import is in progress', 20_000, async () => (await cluster.status(1)).znodes > before + 10);
      await cluster.kill(3);
      // Kill a second replica too. Without a quorum the import cannot finish before the replicas restart, so the outage is certain to
      // interrupt it.
      if (leader !== 3) await cluster.kill(leader);
      else await cluster.kill(2);
      cluster.startReplica(3);
      cluster.startReplica(leader === 3 ? 2 : leader);
      await cluster.waitReady();
      expect(await importing).toEqual({ code: 0, errors: '' });
      await cluster.waitSameDigest();

      const out = join(cluster.directory, 'out');
      expect(await grove(['--endpoints', cluster.endpoint(2), 'export', '/tree', out])).toEqual({ code: 0, errors: '' });
      const exported = contentsOf(out);
      exported.delete('.📄export.json');
      expect(exported.size).toBe(contentsOf(source).size);
      expect(exported).toEqual(contentsOf(source));
    });
  }, 90_000);
});

/** Creates nested directories with empty, binary and 100 KiB files, and names with spaces and non-ASCII characters. */
function makeTree(root: string): void {
  for (let f = 0; f < DIRECTORIES; f++) {
    const directory = join(root, `folder ${f % 3}`, `Größe-${f}`);
    mkdirSync(directory, { recursive: true });
    for (let n = 0; n < FILES_PER_DIRECTORY; n++) {
      const size = n === 0 ? 0 : n === 1 ? 100 * 1024 : 20_000 + 13 * (f * FILES_PER_DIRECTORY + n);
      writeFileSync(join(directory, n === 2 ? `файл ${n}` : `file-${n}.bin`), randomBytes(size));
    }
  }
  mkdirSync(join(root, 'empty folder'));
}

/** Returns every directory and every file's hash, by relative path. */
function contentsOf(root: string, directory = root): Map<string, string> {
  const found = new Map<string, string>();
  for (const name of readdirSync(directory).sort()) {
    const path = join(directory, name);
    if (statSync(path).isDirectory()) {
      found.set(`${relative(root, path)}/`, 'folder');
      for (const [inside, hash] of contentsOf(root, path)) found.set(inside, hash);
    } else {
      found.set(relative(root, path), createHash('sha256').update(readFileSync(path)).digest('hex'));
    }
  }
  return found;
}

/** Runs the compiled `grove` CLI. */
function grove(args: readonly string[]): Promise<{ readonly code: number | null; readonly errors: string }> {
  const directory = join(repositoryRoot, 'services', 'cli');
  const { bin } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as { readonly bin: { readonly grove: string } };
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [join(directory, bin.grove), ...args], { stdio: ['ignore', 'ignore', 'pipe'] });
    let errors = '';
    child.stderr.setEncoding('utf8');
    child.stderr.on('data', (piece: string) => (errors += piece));
    child.once('error', reject);
    child.once('close', (code) => resolve({ code, errors }));
  });
}
