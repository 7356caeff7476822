/** Implements `grove init`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, initializeCluster, status, type ReplicaStatus } from '@grove/typescript';
import { describeMistakes } from '../../client/connection-error';
import type { Context } from '../../client/context';
import { PROBE_TIMEOUT_MS } from '../../diagnostics/probe';
import { CliError, formatError, hasCode } from '../../errors/cli-error';
import { json } from '../../output/format';
import { unlessInterrupted } from '../../output/interrupt';

const RETRY_MS = 100;

export async function initialize(context: Context): Promise<void> {
  const { auth, connection, terminal } = context;
  const options = { ...connection, auth, timeoutMs: Math.min(PROBE_TIMEOUT_MS, context.timeoutMs) };
  const statusAt = (endpoint: string): Promise<ReplicaStatus> => status(endpoint, { ...connection, timeoutMs: options.timeoutMs });
  const { bootstrapped, at } = await atAnyEndpoint(context, async (endpoint) => {
    // A replica knows only the peers that have connected to it, so it cannot tell by itself that its list is too short.
    const statuses = await Promise.allSettled(context.endpoints.map(statusAt));
    const replicas = statuses.flatMap((each) => (each.status === 'fulfilled' ? [each.value.replica] : []));
    return { ...(await initializeCluster(endpoint, { ...options, replicas })), at: endpoint };
  });
  const noLeader = new CliError(
    bootstrapped
      ? 'the cluster was initialized, but it has no leader yet; `grove check` shows why'
      : 'a cluster already exists, so nothing was changed. It has no leader; `grove check` shows why. Replicas remember a cluster that they have found, so if you have emptied all data directories on purpose, restart all replicas first',
  );
  const clusterId = await atAnyEndpoint(bootstrapped ? { ...context, endpoints: [at] } : context, async (endpoint) => {
    const { leader, clusterId: id = '' } = await statusAt(endpoint);
    if (leader === 0 || id === '') throw noLeader;
    return id;
  });
  if (context.output === 'json') terminal.out(json({ bootstrapped, clusterId }));
  else terminal.out(bootstrapped ? `initialized cluster ${clusterId}\n` : `cluster ${clusterId} already exists; nothing was changed\n`);
}

/** Tries the endpoints in turn until `call` succeeds or the timeout expires, because the replicas may still be starting. */
async function atAnyEndpoint<T>(context: Context, call: (endpoint: string) => Promise<T>): Promise<T> {
  const { endpoints, terminal, timeoutMs } = context;
  const untilMs = performance.now() + timeoutMs;
  try {
    for (;;) {
      const refusals: unknown[] = [];
      const silences: unknown[] = [];
      for (const endpoint of endpoints) {
        try {
          return await unlessInterrupted(terminal, call(endpoint));
        } catch (error) {
          if (hasCode(error, ErrorCode.CONNECTIONLOSS, ErrorCode.OPERATIONTIMEOUT)) silences.push(error);
          else if (error instanceof CliError || hasCode(error, ErrorCode.NEWCONFIGNOQUORUM)) refusals.push(error);
          else throw error;
        }
      }
      const [cause] = [...refusals, ...silences];
      if (performance.now() >= untilMs || (refusals.length === 0 && (await describeMistakes(context)) !== null)) throw cause;
      terminal.progress(`waiting: ${cause instanceof CliError ? 'no leader yet' : formatError(cause)}`);
      await unlessInterrupted(terminal, sleep(RETRY_MS));
    }
  } finally {
    terminal.progress('');
  }
}
