import { plantRenewalFault } from '../../locks/plant-renewal-fault';
import { LockRun } from './lock-run';

/** Usage: `node test/dist/simulation/scenarios/lock-main.js FROM COUNT [planted]`. Runs only the lock workload and prints one JSON line per seed. */
async function main([from = '1', count = '50', planted]: readonly string[]): Promise<void> {
  if (planted === 'planted') plantRenewalFault();
  for (let seed = Number(from); seed < Number(from) + Number(count); seed++) {
    process.stdout.write(`${JSON.stringify({ seed, ...(await new LockRun(seed).run()) })}\n`);
  }
}

void main(process.argv.slice(2));
