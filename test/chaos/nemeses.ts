import { allKilled } from './nemeses/all-killed';
import { clockJump } from './nemeses/clock-jump';
import { failedDisk } from './nemeses/failed-disk';
import { corrupted } from './nemeses/corrupted';
import { fullDisk } from './nemeses/full-disk';
import { isolatedClients } from './nemeses/isolated-clients';
import { kill } from './nemeses/kill';
import { membership } from './nemeses/membership';
import { partition } from './nemeses/partition';
import { pause, stall } from './nemeses/pause';
import { powerLoss } from './nemeses/power-loss';
import { slowClients } from './nemeses/slow-clients';
import { hungDisk, slowDisk } from './nemeses/slow-disk';
import { slowLookups } from './nemeses/slow-lookups';
import { slowNetwork, slowReceiver } from './nemeses/slow-network';
import { transfers } from './nemeses/transfers';
import { wiped } from './nemeses/wiped';
import type { Nemesis } from './nemesis';

export const NEMESES: readonly Nemesis[] = [
  kill,
  pause,
  stall,
  partition,
  isolatedClients,
  slowNetwork,
  slowReceiver,
  slowClients,
  slowLookups,
  fullDisk,
  clockJump,
  allKilled,
  powerLoss,
  hungDisk,
  slowDisk,
  failedDisk,
  wiped,
  corrupted,
  membership,
  transfers,
];
