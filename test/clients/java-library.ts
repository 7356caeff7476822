import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import type { ClassPath } from '../cluster/zookeeper-jars';
import { compiledJava } from './compiled-java';
import { buildJavaDriver } from './conformance/java-driver';

/** Returns a class path with the Java client and its dependencies. It shares the conformance driver's build, which takes a while. */
export function javaLibrary(): ReturnType<typeof buildJavaDriver> {
  const output = join(repositoryRoot, '.grove', 'conformance');
  mkdirSync(output, { recursive: true });
  return buildJavaDriver(output);
}

/**
 * Compiles a program that uses the Java client, once per version of both. Returns the class path that runs it.
 *
 * @throws Error if the program does not compile.
 */
export function compiledWithJavaLibrary(name: string, sources: readonly string[]): ClassPath {
  const library = javaLibrary();
  if ('missing' in library) return library;
  const version = createHash('sha256').update(library.classPath).digest('hex').slice(0, 12);
  const compiled = compiledJava(`${name}-${version}`, sources, library.classPath);
  if ('missing' in compiled) throw new Error(compiled.missing);
  return compiled;
}

export type InstalledLibrary = Readonly<Record<'repository' | 'version' | 'jar' | 'pom', string>>;

/** Creates a local Maven repository that has the Java client, and shares all other downloads with the user's repository. */
export function installJavaLibrary(repository: string): InstalledLibrary {
  const library = javaLibrary();
  if ('missing' in library) throw new Error(library.missing);
  const build = dirname(library.classPath.split(':')[0] ?? '');
  const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { version: string };
  const install = (source: string, name: string, extension: string): string => {
    const file = join(repository, 'grovekeeper', name, version, `${name}-${version}.${extension}`);
    cpSync(source, file);
    return file;
  };
  install(join(repositoryRoot, 'packages', 'java', 'pom.xml'), 'grove-java', 'pom');
  const shared = join(homedir(), '.m2', 'repository');
  for (const group of readdirSync(shared)) if (group !== 'grovekeeper') symlinkSync(join(shared, group), join(repository, group));
  const jar = install(join(build, 'dependency', `grove-client-${version}.jar`), 'grove-client', 'jar');
  return { repository, version, jar, pom: install(join(build, 'grove-client.pom'), 'grove-client', 'pom') };
}
