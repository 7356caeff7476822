import { knownAddresses, lookupProblem, resolveHost } from '@grove/platform/name-cache';
import { ErrorCode } from '@grove/wire';
import { hostnameOf } from './endpoints';
import { TIMER_MS_MAX } from './node-clock';
import { GroveError } from './session/grove-error';

/**
 * Looks up the names of all endpoints at once, and resolves with true when one endpoint has an address, or with false if all lookups have
 * failed. The short time limits of later calls then do not have to cover a slow lookup.
 * @throws {@link GroveError} CONNECTIONLOSS after `limitMs`.
 * @internal
 */
export async function waitForAddress(endpoints: readonly string[], limitMs: number): Promise<boolean> {
  const hosts = endpoints.map(hostnameOf);
  const lookups = hosts.map(async (host) => host !== null && resolveHost(host, { prefersCached: true }));
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    const fail = (): void => reject(new GroveError(ErrorCode.CONNECTIONLOSS, '', lookupProblem(hosts[0] ?? '') ?? ''));
    timer = setTimeout(fail, Math.min(limitMs, TIMER_MS_MAX));
  });
  const hasAddress = Promise.any(lookups).then(
    () => true,
    () => false,
  );
  return Promise.race([hasAddress, limit]).finally(() => clearTimeout(timer));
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
