import { runBuildCommand } from './build-cache';

/** These options shorten the start of a JVM, and keep it from competing with the replicas for the cores. */
export const QUICK_JVM = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xshare:auto', '-XX:-UsePerfData'];

/** Returns null on success, or an error message with Maven's output. */
export function runMaven(args: readonly string[], cwd: string): string | null {
  const MAVEN_OPTS = `${process.env['MAVEN_OPTS'] ?? ''} ${QUICK_JVM.join(' ')}`;
  return runBuildCommand('mvn', ['--batch-mode', '--quiet', ...args], cwd, { MAVEN_OPTS });
}
