import type { ClassPath } from '../cluster/zookeeper-jars';
import { cachedBuild, runBuildCommand } from './build-cache';

/** Compiles a Java program, once. Returns the class path that runs it. */
export function compiledJava(name: string, sources: readonly string[], classPath: string, options: readonly string[] = []): ClassPath {
  const classes = cachedBuild(name, sources, (directory) =>
    runBuildCommand('javac', ['-nowarn', '-proc:none', ...options, '-d', directory, '-cp', classPath, ...sources]),
  );
  if ('missing' in classes) return classes;
  return { classPath: `${classes.directory}:${classPath}` };
}
