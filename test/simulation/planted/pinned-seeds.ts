import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PLANTED_FAULTS, type PlantedFault } from '../plan';
import { Worker } from '../runner';

/** Each planted fault must be detected within this many seeds. */
export const SEEDS_FOR_A_FAULT = 360;

/** The first seed that detects each planted fault. Tests start there. */
type PinnedSeeds = Partial<Record<PlantedFault, number>>;

const fileIn = (sourceDirectory: string): string => join(sourceDirectory, 'planted', 'pinned-seeds.json');

export function readPinnedSeeds(sourceDirectory: string): PinnedSeeds {
  return JSON.parse(readFileSync(fileIn(sourceDirectory), 'utf8')) as PinnedSeeds;
}

/** Searches from seed 1 for each of `faults`, and updates the file. Returns false if a fault was not detected by an invariant. */
export async function pinSeeds(sourceDirectory: string, faults: readonly PlantedFault[], jobs: number): Promise<boolean> {
  const pinned = readPinnedSeeds(sourceDirectory);
  const waiting = [...faults];
  let areAllFound = true;
  const work = async (): Promise<void> => {
    const worker = new Worker('cluster');
    for (let planted = waiting.shift(); planted !== undefined; planted = waiting.shift()) {
      const violation = await worker.find(planted, 1, SEEDS_FOR_A_FAULT);
      const found =
        violation === undefined ? `not detected in ${SEEDS_FOR_A_FAULT} seeds` : `seed ${violation.seed} (${violation.invariant})`;
      console.log(`${planted}: ${found}`);
      if (violation === undefined || violation.invariant === 'exception') areAllFound = false;
      else if ((await worker.run(violation.seed, null)).violations.length > 0) {
        console.log(`${planted}: seed ${violation.seed} also has a violation without the planted fault; fix that first`);
        areAllFound = false;
      } else pinned[planted] = violation.seed;
    }
    await worker.close();
  };
  await Promise.all(Array.from({ length: jobs }, work));
  writeFileSync(fileIn(sourceDirectory), `${JSON.stringify(pinned, [...PLANTED_FAULTS], 2)}\n`);
  return areAllFound;
}
