/** Implements `grove init`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, initializeCluster, status } from '@grove/client';
import { describeMistakes } from '../../client/connection-error';
import { unlessInterrupted, type Context } from '../../client/context';
import { PROBE_TIMEOUT_MS } from '../../diagnostics/probe';
import { CliError, formatError, hasCode } from '../../errors/cli-error';
import { json } from '../../output/format';

const RETRY_MS = 100;

export async function initialize(context: Context): Promise<void> {
  const { auth, connection, terminal } = context;
  const options = { ...connection, auth, timeoutMs: Math.min(PROBE_TIMEOUT_MS, context.timeoutMs) };
  const { bootstrapped } = await atAnyEndpoint(context, (endpoint) => initializeCluster(endpoint, options));
  const noLeader = new CliError(
    bootstrapped
      ? 'the cluster was initialized, but it has no leader yet; `grove check` shows why'
      : 'a cluster already exists, so nothing was changed. It has no leader; `grove check` shows why. Replicas remember a cluster that they have found, so if you have emptied all data directories on purpose, restart all replicas first',
  );
  const clusterId = await atAnyEndpoint(context, async (endpoint) => {
    const { leader, clusterId: id = '' } = await status(endpoint, { ...connection, timeoutMs: options.timeoutMs });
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
