import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import type { ClassPath } from '../cluster/zookeeper-jars';
import { compiledJava } from './compiled-java';
import { buildJavaDriver } from './conformance/java-driver';

/** Returns a class path with the Java client and its dependencies. It shares the conformance driver's build, which takes a while. */
export function javaLibrary(): ClassPath {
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
