import { parseArgs } from 'node:util';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { describeDivergence, type Divergence } from './lock-step';
import { runScript, scripts, timedScripts } from './scripts';
import { runSeed } from './seeds';
import { startGrove, startReference, type Pace } from './servers';

const HELP = `npm run differential -- [options]

Sends the same generated requests to a real ZooKeeper and a three-replica Grove cluster, and compares
responses, errors, Stats and watch events after each step.

  --seeds N          number of seeds (default 100)
  --from S           first seed (default 1)
  --steps N          steps per seed (default 150)
  --no-scripts       skip the scripted scenarios
  --endpoint H:P,…   test these servers instead of starting replicas
  --jars CLASSPATH   compare with another ZooKeeper release instead of Grove
  --help             show this help

Exit codes: 0 no unintended differences, 1 differences found, 2 usage error.`;

/** The run stops after this many divergences, because further divergences are usually duplicates. */
const DIVERGENCES_MAX = 5;

const PACES = ['still', 'timed'] as const;
const SCRIPTS = { still: scripts, timed: timedScripts };

interface Subject {
  readonly endpoints: readonly string[];
  stop(diverged: boolean): Promise<void>;
}

function parseInteger(name: string, text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 0) throw new Error(`--${name} must be a whole number, not '${text}'`);
  return value;
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seeds: { type: 'string', default: '100' },
      from: { type: 'string', default: '1' },
      steps: { type: 'string', default: '150' },
      'no-scripts': { type: 'boolean', default: false },
      endpoint: { type: 'string' },
      jars: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    console.log(HELP);
    return 0;
  }
  const [seeds, from, steps] = [
    parseInteger('seeds', values.seeds),
    parseInteger('from', values.from),
    parseInteger('steps', values.steps),
  ];
  const withScripts = !values['no-scripts'];
  const found = fetchedZooKeeper();
  if ('missing' in found) throw new Error(found.missing);
  let divergences = 0;
  const report = (label: string, divergence: Divergence | null): void => {
    if (divergence === null) return;
    divergences += 1;
    console.log(`${label}, ${describeDivergence(divergence)}\n`);
  };
  for (const pace of withScripts ? PACES : [PACES[0]]) {
    const reference = await startReference(found.classPath, pace);
    const subject = await subjectOf(values, pace);
    const sides = { reference: reference.endpoint, subject: subject.endpoints };
    try {
      for (const script of withScripts ? SCRIPTS[pace] : []) report(script.name, await runScript(script, sides));
      if (pace === 'timed') continue;
      for (let seed = from; seed < from + seeds && divergences < DIVERGENCES_MAX; seed++) {
        report(`seed ${seed}`, await runSeed(seed, steps, sides));
      }
    } finally {
      await reference.stop();
      await subject.stop(divergences > 0);
    }
  }
  console.log(`${seeds} seeds, ${divergences} divergences`);
  return divergences === 0 ? 0 : 1;
}

async function subjectOf({ endpoint, jars }: { readonly endpoint?: string; readonly jars?: string }, pace: Pace): Promise<Subject> {
  if (endpoint !== undefined) return { endpoints: endpoint.split(','), stop: async () => undefined };
  if (jars !== undefined) {
    const server = await startReference(jars, pace);
    return { endpoints: [server.endpoint], stop: () => server.stop() };
  }
  const cluster = await startGrove(3, pace);
  return { endpoints: cluster.zooKeeperEndpoints(), stop: (diverged) => cluster.close({ keepData: diverged }) };
}

main().then(
  (code) => process.exit(code),
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exit(2);
  },
);
