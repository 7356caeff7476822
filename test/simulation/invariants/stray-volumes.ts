import type { DurableBlock } from '../environment/durable-log';
import type { Report } from '../violation';
import { versionsIn } from './membership-responses';

/**
 * Checks that no committed configuration admits a stray process (a process started by mistake with an existing replica's ID). Stray
 * processes are identified by their data directories.
 */
export function checkStrayVolumes(strays: ReadonlyMap<string, number>, blocks: readonly DurableBlock[], report: Report): void {
  for (const { version, config } of versionsIn(blocks)) {
    for (const { id, incarnation } of config.members) {
      if (strays.has(incarnation)) {
        report(
          'stray volumes',
          `entry ${version} admits incarnation ${incarnation} as replica ${id}, but that process was started by mistake`,
        );
      }
    }
  }
}
