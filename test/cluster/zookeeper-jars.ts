import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './repository';

const POM = join(repositoryRoot, 'test', 'clients', 'zookeeper', 'java', 'pom.xml');
const FETCH_MS = 180_000;

/** A class path, or a message that names the missing dependency and how to install it. */
export type ClassPath = { readonly classPath: string } | { readonly missing: string };

/**
 * The class path of the installed ZooKeeper. It defaults to Debian's jar, whose manifest lists its dependencies. The environment variable
 * may also contain a class path with several entries.
 */
const INSTALLED_CLASS_PATH = process.env['GROVE_BENCH_ZOOKEEPER_JAR'] ?? '/usr/share/java/zookeeper.jar';

/** Returns the class path of the locally installed ZooKeeper (server and CLI only). */
export function installedZooKeeper(): ClassPath {
  const [jar = ''] = INSTALLED_CLASS_PATH.split(':');
  if (!jar.includes('*') && !existsSync(jar))
    return { missing: `${jar} not found: run apt-get install zookeeper, or set GROVE_BENCH_ZOOKEEPER_JAR` };
  return javaRuns() ? { classPath: INSTALLED_CLASS_PATH } : { missing: 'java not found on PATH: install JDK 25' };
}

/** Returns the class path of Curator and the ZooKeeper release that Grove emulates. Maven downloads them once into `.grove/`. */
export function fetchedZooKeeper(): ClassPath {
  return fetchedJars('zookeeper', POM);
}

/**
 * Returns the class path of the ZooKeeper to benchmark. In order of preference, it uses GROVE_BENCH_ZOOKEEPER_JAR, the newest release from
 * Maven, or the locally installed version.
 */
export function newestZooKeeper(): ClassPath {
  if (process.env['GROVE_BENCH_ZOOKEEPER_JAR'] !== undefined) return installedZooKeeper();
  const fetched = fetchedJars('zookeeper', join(repositoryRoot, 'test', 'bench', 'targets', 'pom.xml'));
  return [fetched, installedZooKeeper()].find((jars) => 'classPath' in jars) ?? fetched;
}

/** Downloads the dependencies of a POM, including transitive ones, and returns their class path. */
export function fetchedJars(name: string, pom: string): ClassPath {
  if (!javaRuns()) return { missing: 'java not found on PATH: install JDK 25' };
  const version = createHash('sha256').update(readFileSync(pom)).digest('hex').slice(0, 12);
  const directory = join(repositoryRoot, '.grove', `${name}-${version}`);
  const complete = join(directory, 'complete');
  const found = { classPath: join(directory, '*') };
  if (existsSync(complete)) return found;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const args = ['-q', '-B', '-f', pom, 'dependency:copy-dependencies', `-DoutputDirectory=${directory}`];
  const done = spawnSync('mvn', args, { encoding: 'utf8', timeout: FETCH_MS });
  if (done.status !== 0) {
    const [word = ''] = `${done.error?.message ?? ''}${done.stdout ?? ''}${done.stderr ?? ''}`.trim().split('\n');
    return { missing: `mvn failed to download the dependencies of ${pom}: ${word}` };
  }
  writeFileSync(complete, '');
  return found;
}

let runs: boolean | undefined;

function javaRuns(): boolean {
  return (runs ??= spawnSync('java', ['-version']).status === 0);
}
