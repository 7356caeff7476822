import { newUser, terminateSession } from '@grove/typescript';
import { openChannel } from '@grove/typescript/grpc-channel';
import { unaryCall } from '../cluster/unary-call';
import { connectRecipes } from '@grove/typescript/recipes';
import { superuser } from '../cluster/superuser';
import { pause } from '../cluster/until';
import { LOCK_TIMEOUT_MS, type LockEnvironment } from '../locks/lock-environment';
import { LockWorkload } from '../locks/lock-workload';
import type { SeededRandom } from '@grove/test-kit';
import type { Zone } from './client-zones';
import { GuardedWrites } from './guarded-writes';
import { decodeHoldResponse, encodeHoldRequest } from '../locks/hold-codec';

const USERS = ['ann', 'bob', 'cy'];
const HOLD = '/grove.v1.RecipeService/Hold';
const CALL_TIMEOUT_MS = 1_800;
const PROGRESS_MS = 60_000;

export interface LockLoadResult {
  /** Total number of lock acquisitions, evictions and revocations. */
  readonly operations: number;
  readonly summary: string;
  readonly violations: readonly string[];
}

/** Runs the lock workload and the guarded writes against real replicas for as long as `injectFaults` runs. `injectFaults` should stop at the first violation. */
export async function runLockLoad(
  endpoints: readonly string[],
  zones: readonly Zone[],
  random: SeededRandom,
  javaClassPath: string | undefined,
  injectFaults: (violated: AbortSignal) => Promise<void>,
): Promise<LockLoadResult> {
  const { auth } = superuser;
  // Each client runs in a replica's zone.
  const channels = USERS.map((_, at) => zones[at % zones.length]?.endpoints.map((endpoint) => openChannel(endpoint, undefined)) ?? []);
  const environment: LockEnvironment = {
    nowMs: () => performance.now(),
    sleep: pause,
    random: () => random.next(),
    hold: async (replica, request) => {
      const channel = channels[USERS.findIndex((user) => request.id.startsWith(user))]?.[replica];
      if (channel === undefined) throw new RangeError(`no replica at index ${replica}`);
      return unaryCall(channel, `replica ${replica + 1}`, HOLD, encodeHoldRequest(request), decodeHoldResponse, CALL_TIMEOUT_MS).catch(
        () => null,
      );
    },
    replicaCount: endpoints.length,
    recipeClients: await Promise.all(
      zones
        .slice(-3)
        .map((zone) => connectRecipes({ endpoints: zone.endpoints, shuffleEndpoints: false, sessionTimeoutMs: LOCK_TIMEOUT_MS })),
    ),
    operator: await connectRecipes({ endpoints, auth, sessionTimeoutMs: 40_000 }),
    terminateSession: (sessionId, force) => terminateSession(random.pick(endpoints), sessionId, { auth, force, noWait: true }),
    users: await Promise.all(USERS.map((name) => newUser(name, name))),
  };
  const workload = new LockWorkload(environment);
  const guarded = new GuardedWrites(endpoints, environment.operator, random.fork());
  let writes;
  try {
    await workload.start();
    await guarded.start(zones, javaClassPath);
    await injectFaults(workload.monitor.violated.signal);
    await workload.awaitProgress(PROGRESS_MS);
    writes = await guarded.check();
  } finally {
    await guarded.close();
    const stopped = workload.stop();
    await Promise.all([...environment.recipeClients, environment.operator].map((recipes) => recipes.close()));
    await stopped;
    for (const channel of channels.flat()) channel.close();
  }
  const { holdTurns, recipeTurns, evictions, revocations } = workload.counts;
  return {
    operations: holdTurns + recipeTurns + evictions + revocations,
    summary: `${holdTurns} acquisitions through Hold, ${recipeTurns} through the recipes, ${evictions} evictions, ${revocations} revocations; ${writes.summary}`,
    violations: [...workload.monitor.violations.map((violation) => `mutual exclusion: ${violation}`), ...writes.violations],
  };
}
