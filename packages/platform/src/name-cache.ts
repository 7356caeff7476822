import { isIP, type LookupFunction, type Socket } from 'node:net';
import { systemLookup } from './system-lookup';

/** A lookup that takes longer is slow, and a dial proceeds without it. */
const SLOW_MS = 250;
/** For this long after a slow lookup, dials do not wait for the next lookup if they have addresses. */
const SLOW_MEMORY_MS = 10_000;
/** For this long after a slow lookup, its result is used without another lookup, which would delay the exit of a short program. */
const REUSE_MS = 2_000;
/** How long a demoted address is tried last. Afterwards the resolver's order applies again, which may spread the load. */
const DEMOTED_MS = 60_000;
const NAMES_MAX = 1_000;

interface Name {
  /** The last good addresses, in the order in which to try them. */
  addresses: readonly string[];
  /** When each address was demoted, oldest first. */
  readonly demotions: Map<string, number>;
  /** The error code of the last lookup, or null if it succeeded. */
  error: string | null;
  /** When the last lookup ended, if it was slow. */
  slowAtMs: number;
  /** The lookup in flight. `endedOrSlow` resolves when it ends, or after `SLOW_MS`. */
  lookup: { readonly ended: Promise<void>; readonly endedOrSlow: Promise<void> } | null;
}

/** The names that this process dials, least recently used first. */
const names = new Map<string, Name>();

export interface ResolveOptions {
  /** Use the last good addresses without waiting for the lookup at all. Default: false. */
  readonly prefersCached?: boolean;
  /** Reject if the lookup is slow and no address is known, so that the caller can try another host. Default: false. */
  readonly failsIfSlow?: boolean;
  /** Called if the lookup ends later, and has found none of the returned addresses. */
  readonly onOutdated?: () => void;
}

/**
 * Returns the addresses to dial for `host`. The call starts a lookup or joins the one in flight. If that lookup is slow or fails
 * temporarily, the last good addresses are returned. A lookup outlives its callers, so that its result serves the next dial.
 */
export async function resolveHost(host: string, options: ResolveOptions = {}): Promise<readonly string[]> {
  if (isIP(host) !== 0) return [host];
  const name = nameOf(host);
  if (options.prefersCached !== true && name.error === null && performance.now() - name.slowAtMs < REUSE_MS) return name.addresses;
  const { ended, endedOrSlow } = (name.lookup ??= startLookup(host, name));
  if (name.addresses.length === 0) await (options.failsIfSlow === true ? endedOrSlow : ended);
  else if (options.prefersCached !== true && !wasSlow(name)) await endedOrSlow;
  const { addresses } = name;
  if (addresses.length === 0) throw new Error(describeProblem(host, name));
  const { onOutdated } = options;
  if (onOutdated !== undefined) void ended.then(() => addresses.some((address) => name.addresses.includes(address)) || onOutdated());
  return addresses;
}

/** Starts a lookup or joins the one in flight, and resolves when it has ended. Never rejects. */
export async function refreshHost(host: string): Promise<void> {
  if (isIP(host) !== 0) return;
  const name = nameOf(host);
  await (name.lookup ??= startLookup(host, name)).ended;
}

/** Returns the last good addresses of a name, without a lookup. */
export function knownAddresses(host: string): readonly string[] {
  return names.get(host)?.addresses ?? [];
}

/** Returns why a name that has been dialed has no address, or null if it has one. */
export function lookupProblem(host: string): string | null {
  const name = names.get(host);
  return name === undefined || name.addresses.length > 0 ? null : describeProblem(host, name);
}

/** Makes later dials try `address` last. Call this if the address accepted a connection but was of no use, such as an unready replica. */
export function demoteAddress(host: string, address: string): void {
  const name = names.get(host);
  if (name?.addresses.includes(address) !== true) return;
  name.demotions.delete(address);
  name.demotions.set(address, performance.now());
  setAddresses(name, name.addresses);
}

/** Returns a function that demotes the address to which `socket`, which must still be connecting, has connected. */
export function addressDemoter(host: string, socket: Socket): () => void {
  let address = '';
  socket.once('connect', () => (address = socket.remoteAddress ?? ''));
  return () => demoteAddress(host, address);
}

/** Returns options for `net.connect`, which then tries the next address whenever one refuses or is silent for 250 ms. */
export function dialOptions(resolve: (host: string) => Promise<readonly string[]> = resolveHost): {
  readonly lookup: LookupFunction;
  readonly autoSelectFamily: true;
} {
  const lookup: LookupFunction = (host, { all }, done) => {
    // `done` runs outside the promise, so that its exceptions are not turned into rejections.
    resolve(host).then(
      (addresses) => {
        const [first = ''] = addresses;
        const found = addresses.map((address) => ({ address, family: isIP(address) }));
        process.nextTick(() => (all === true ? done(null, found) : done(null, first, isIP(first))));
      },
      (error: unknown) => process.nextTick(done, error, ''),
    );
  };
  return { lookup, autoSelectFamily: true };
}

function nameOf(host: string): Name {
  const name = names.get(host) ?? { addresses: [], demotions: new Map<string, number>(), error: null, slowAtMs: -Infinity, lookup: null };
  names.delete(host);
  names.set(host, name);
  const [oldest = host] = names.keys();
  if (names.size > NAMES_MAX) names.delete(oldest);
  return name;
}

function setAddresses(name: Name, addresses: readonly string[]): void {
  const { demotions } = name;
  for (const [address, atMs] of demotions)
    if (!addresses.includes(address) || performance.now() - atMs > DEMOTED_MS) demotions.delete(address);
  name.addresses = [...new Set(addresses.filter((address) => !demotions.has(address))), ...demotions.keys()];
}

function wasSlow({ slowAtMs }: Name): boolean {
  return performance.now() - slowAtMs < SLOW_MEMORY_MS;
}

function startLookup(host: string, name: Name): NonNullable<Name['lookup']> {
  const startMs = performance.now();
  const ended = systemLookup(host, name.error !== null && wasSlow(name)).then((result) => {
    name.lookup = null;
    name.slowAtMs = performance.now() - startMs < SLOW_MS ? -Infinity : performance.now();
    name.error = typeof result === 'string' ? result : null;
    // The addresses of a name that no longer exists may have been given to another service.
    if (result === 'ENOTFOUND') name.addresses = [];
    else if (typeof result !== 'string') setAddresses(name, result);
  });
  const endedOrSlow = new Promise<void>((resolve) => {
    const timer = setTimeout(resolve, SLOW_MS);
    void ended.then(() => {
      clearTimeout(timer);
      resolve();
    });
  });
  return { ended, endedOrSlow };
}

function describeProblem(host: string, { error }: Name): string {
  return `the name lookup of ${host} ${error === null ? 'has not finished; check the name server' : `failed (${error}); check the name and the name server`}`;
}
