import { parseArgs } from 'node:util';
import { ZOOKEEPER_VERSIONS, zooKeeperOf } from './ensemble';
import { Histories } from './histories/history';

const HELP = `node .config/scripts/run.mjs test/migration/histories-main.ts [options]

Runs random writes on a real three-server ZooKeeper while servers are killed, converts its files
throughout, and compares the result with what ZooKeeper returns to a client. A seed determines the
requests and the fault, but not their timing.

  --seeds N      number of seeds (default 100)
  --from S       first seed (default 1)
  --version V    ZooKeeper release: ${ZOOKEEPER_VERSIONS.join(', ')} (default 3.9)
  --help         show this help

Exit codes: 0 no differences, 1 differences found, 2 usage error.`;

/** The last seed on each ensemble is also imported into a real replica. */
const SEEDS_PER_ENSEMBLE = 10;

function parseInteger(name: string, text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new Error(`--${name} must be a whole number, not '${text}'`);
  return Number(text);
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seeds: { type: 'string', default: '100' },
      from: { type: 'string', default: '1' },
      version: { type: 'string', default: '3.9' },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    console.log(HELP);
    return 0;
  }
  const from = parseInteger('from', values.from);
  const end = from + parseInteger('seeds', values.seeds);
  const version = ZOOKEEPER_VERSIONS.find((known) => known === values.version);
  if (version === undefined) throw new Error(`--version must be one of ${ZOOKEEPER_VERSIONS.join(', ')}, not '${values.version}'`);
  const found = zooKeeperOf(version);
  if ('missing' in found) throw new Error(found.missing);
  let failures = 0;
  let histories: Histories | null = null;
  for (let seed = from; seed < end; seed += 1) {
    const startMs = performance.now();
    const isLast = seed === end - 1 || seed % SEEDS_PER_ENSEMBLE === 0;
    histories ??= await Histories.start(found.classPath, seed, version === '3.4');
    let hasFailed = false;
    try {
      const report = await histories.run(seed, { throughGrove: isLast });
      console.log(`seed ${seed}: equal, ${((performance.now() - startMs) / 1000).toFixed(1)} s, ${JSON.stringify(report)}`);
    } catch (error) {
      hasFailed = true;
      failures += 1;
      console.log(
        `seed ${seed}: FAILED, files in ${histories.ensemble.directory}\n${error instanceof Error ? error.stack : String(error)}`,
      );
    }
    if (!isLast && !hasFailed) continue;
    await histories.ensemble.close({ keepData: hasFailed });
    histories = null;
  }
  console.log(`${end - from} seeds, ${failures} failures`);
  return failures === 0 ? 0 : 1;
}

main().then(
  (code) => process.exit(code),
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exit(2);
  },
);
