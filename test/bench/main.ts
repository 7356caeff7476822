import { writeFileSync } from 'node:fs';
import { chart } from './chart';
import { readOptions, UsageError, type BenchOptions } from './options';
import { mergeRows, readRows, table, type Row } from './report';
import type { SuiteContext } from './suite';
import { buildGoProgram } from './load/build-go-program';

/**
 * Builds the Go load generator. If the build fails, logs the reason and returns null, and the caller uses the Node load generator instead.
 */
function buildUnaryGenerator(log: (line: string) => void): string | null {
  log('unary generator: building with go build (the first build takes about a minute)');
  const built = buildGoProgram('load/unary-generator');
  if ('program' in built) return built.program;
  log(`unary generator: ${built.missing}; using the Node generator, which may be the bottleneck`);
  return null;
}

const EXIT_FAILED = 1;
const EXIT_USAGE = 2;

async function main(): Promise<void> {
  const options = readOptions(process.argv.slice(2));
  if (typeof options === 'string') {
    process.stdout.write(options);
    return;
  }
  // If the JSON output file already exists, check that it is valid before starting a long run.
  if (options.json !== undefined) readRowsOrUsage(options.json);
  const context = contextOf(options);
  for (const [name, suite] of options.suites) {
    const targets = options.targets.filter((target) => suite.targets.includes(target));
    if (targets.length === 0) throw new UsageError(`--targets: the ${name} suite supports only ${suite.targets.join(', ')}`);
    const rows = await suite.run({ ...context, targets });
    process.stdout.write(`${(suite.table ?? table)(rows)}\n`);
    keep(rows, options);
  }
}

/** Saves the results after each suite, so that a later failure does not lose them. */
function keep(rows: readonly Row[], { json, svg }: BenchOptions): void {
  const all = json === undefined ? rows : mergeRows(json, rows);
  if (svg !== undefined) writeFileSync(svg, chart(all));
}

function contextOf(options: BenchOptions): SuiteContext {
  const broken = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => {
      // On a second signal, exit immediately. The reaper process kills the servers, but their data directories are left behind.
      if (broken.signal.aborted) process.exit(EXIT_FAILED);
      broken.abort(new Error('interrupted'));
    });
  }
  const { signal } = broken;
  const log = (line: string): void => void process.stderr.write(`${line}\n`);
  let unaryGenerator: string | null | undefined;
  const { profileDirectory } = options;
  return {
    ...options,
    log,
    signal,
    failed: (line) => {
      log(line);
      process.exitCode = EXIT_FAILED;
    },
    generator: () => {
      const etcdTargets = options.targets.filter((name) => name.startsWith('etcd'));
      const unary = options.suites.some(([name, { targets }]) => name === 'unary' || etcdTargets.some((one) => targets.includes(one)));
      if (unaryGenerator === undefined) unaryGenerator = unary ? buildUnaryGenerator(log) : null;
      return { unaryGenerator, profileDirectory, signal };
    },
  };
}

function readRowsOrUsage(file: string): void {
  try {
    readRows(file);
  } catch (error) {
    throw new UsageError(`--json: ${error instanceof Error ? error.message : String(error)}`);
  }
}

main().catch((error: unknown) => {
  process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = error instanceof UsageError ? EXIT_USAGE : EXIT_FAILED;
});
