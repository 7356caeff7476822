import { parseArgs } from 'node:util';
import { zooKeeperOf } from './ensemble';
import { InterruptedMigrations } from './interruptions';

const HELP = `node .config/scripts/run.mjs test/migration/interruptions-main.ts [--seeds N] [--from S] [--servers 1|3]

Each seed interrupts both directions once. Consecutive seeds interrupt at consecutive points, and by default there are enough seeds for all
points.`;

async function main(): Promise<void> {
  if (process.argv.includes('--help')) return console.log(HELP);
  const { values } = parseArgs({
    options: { seeds: { type: 'string' }, from: { type: 'string', default: '1' }, servers: { type: 'string', default: '3' } },
  });
  const found = zooKeeperOf('3.9');
  if ('missing' in found) throw new Error(found.missing);
  const migrations = await InterruptedMigrations.start(found.classPath, Number(values.servers));
  let hasFailed = true;
  try {
    await migrations.complete('run');
    await migrations.complete('back');
    const points = { run: await migrations.complete('run'), back: await migrations.complete('back') };
    const [forward, back] = [new Set(points.run).size, new Set(points.back).size];
    const seeds = Number(values.seeds ?? Math.max(forward, back));
    console.log(`${forward} points on the way to Grove, and ${back} on the way back`);
    for (let seed = Number(values.from); seed < Number(values.from) + seeds; seed += 1) {
      for (const direction of ['run', 'back'] as const)
        console.log(`seed ${seed}, ${direction}: ${await migrations.interrupt(direction, points[direction], seed)}`);
    }
    const { writers } = migrations;
    console.log(`${writers.countOf('ZooKeeper')} writes in ZooKeeper, ${writers.countOf('Grove')} in Grove\n${seeds} seeds, 0 violations`);
    hasFailed = false;
  } finally {
    await migrations.close(hasFailed);
  }
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
