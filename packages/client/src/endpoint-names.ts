import { knownAddresses, lookupProblem, resolveHost } from '@grove/http2';
import { ErrorCode } from '@grove/wire';
import { hostnameOf } from './endpoints';
import { TIMER_MS_MAX } from './node-clock';
import { GroveError } from './session/grove-error';

/**
 * Looks up the names of all endpoints at once, and resolves when one endpoint has an address or all lookups have failed. The short time
 * limits of later calls then do not have to cover a slow lookup.
 * @throws {@link GroveError} CONNECTIONLOSS after `limitMs`.
 * @internal
 */
export async function waitForAddress(endpoints: readonly string[], limitMs: number): Promise<void> {
  const hosts = endpoints.map(hostnameOf);
  const lookups = hosts.map(async (host) => host !== null && resolveHost(host, { prefersCached: true }));
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise((_, reject) => {
    const fail = (): void => reject(new GroveError(ErrorCode.CONNECTIONLOSS, '', lookupProblem(hosts[0] ?? '') ?? ''));
    timer = setTimeout(fail, Math.min(limitMs, TIMER_MS_MAX));
  });
  await Promise.race([Promise.any(lookups).catch(() => undefined), limit]).finally(() => clearTimeout(timer));
}

/** Returns the endpoints, followed by a repetition for each further address of a name. An attempt that fails demotes its address. */
export function oncePerAddress(endpoints: readonly string[]): string[] {
  const repeated = endpoints.flatMap((endpoint) =>
    knownAddresses(hostnameOf(endpoint) ?? '')
      .slice(1)
      .map(() => endpoint),
  );
  return [...endpoints, ...repeated];
}
