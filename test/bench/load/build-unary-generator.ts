import { buildGoProgram } from './build-go-program';

/**
 * Builds the Go load generator. If the build fails, logs the reason and returns null, and the caller uses the Node load generator instead.
 */
export function buildUnaryGenerator(log: (line: string) => void): string | null {
  log('unary generator: building with go build (the first build takes about a minute)');
  const built = buildGoProgram('load/unary-generator');
  if ('program' in built) return built.program;
  log(`unary generator: ${built.missing}; using the Node generator, which may be the bottleneck`);
  return null;
}
