import { parseArgs } from 'node:util';
import { buildApplications } from './applications/applications';
import { PAUSE_MAX_MS, switchUnderLoad } from './switch';

const EXIT_FAILED = 1;
const EXIT_USAGE = 2;

const HELP = `node .config/scripts/run.mjs test/migration/switch-main.ts [--znodes N]

Switches Kafka, SolrCloud and Curator from ZooKeeper to Grove and back, under load. Checks that no session expires, no leader changes, no
acknowledged write is lost, and that the switch to Grove pauses writes for at most ${PAUSE_MAX_MS} ms. Requires a JDK and Maven.

  --znodes N   number of znodes besides those of the applications (default: 100000)
  --help       show this help

Exit codes: 0 success, 1 failure, 2 usage error.`;

/** Returns the number of znodes, or null for --help. */
function readZnodes(): number | null {
  const { values } = parseArgs({ options: { znodes: { type: 'string', default: '100000' }, help: { type: 'boolean', default: false } } });
  if (values.help) return null;
  if (!/^\d+$/.test(values.znodes)) throw new Error(`--znodes: "${values.znodes}" is not a non-negative integer`);
  return Number(values.znodes);
}

async function run(znodes: number): Promise<void> {
  const log = (line: string): void => console.log(`[${(performance.now() / 1_000).toFixed(1).padStart(6)} s] ${line}`);
  const classPaths = buildApplications();
  if ('missing' in classPaths) throw new Error(classPaths.missing);
  const pauseMs = await switchUnderLoad(classPaths, znodes, log);
  if (pauseMs > PAUSE_MAX_MS) throw new Error(`the pause of ${pauseMs} ms exceeds ${PAUSE_MAX_MS} ms`);
  log(`passed, with a pause of ${pauseMs} ms`);
}

function fail(error: unknown, code: number): void {
  console.error(`switch: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = code;
}

try {
  const znodes = readZnodes();
  if (znodes === null) console.log(HELP);
  else run(znodes).catch((error: unknown) => fail(error, EXIT_FAILED));
} catch (error) {
  fail(error, EXIT_USAGE);
}
