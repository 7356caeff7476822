/** The child of a lock path under which Curator's InterProcessSemaphoreV2 and InterProcessSemaphoreMutex create their permits. */
export const CURATOR_LEASES = 'leases';

/**
 * kazoo's Semaphore keeps its internal lock at its path plus this suffix, and never deletes that znode. The path's data is no evidence,
 * because kazoo stores the number of permits only in a path that it has created.
 */
export const KAZOO_MUTEX_SUFFIX = '-__lock__';

export const CURATOR_PERMIT = /lease-(-\d{9,10}|\d{10})$/;
/** kazoo's Semaphore names a permit by a random UUID. */
export const KAZOO_PERMIT = /^[0-9a-f]{12}4[0-9a-f]{3}[89ab][0-9a-f]{15}$/;

/** What must be read to tell a foreign semaphore from an application's own znodes with similar names. */
export interface SemaphoreEvidence {
  /** The ephemeral children of `CURATOR_LEASES`; see `ephemeralNames`. */
  readonly leases?: readonly string[];
  /** True if a znode exists at the lock path plus `KAZOO_MUTEX_SUFFIX`. */
  readonly hasKazooMutex?: boolean;
}

/** Returns the names of the children that can be permits. An unreadable child has no Stat, and may be one. */
export function ephemeralNames(children: readonly { readonly name: string; readonly stat: { readonly kind: string } | null }[]): string[] {
  return children.filter(({ stat }) => stat === null || stat.kind === 'ephemeral').map(({ name }) => name);
}

/** Returns which evidence a lock must read before it is granted, given the children of its path. Usually there is none. */
export function foreignSemaphoreClues(names: readonly string[]): (keyof SemaphoreEvidence)[] {
  return [
    ...(names.includes(CURATOR_LEASES) ? ['leases' as const] : []),
    ...(names.some((name) => KAZOO_PERMIT.test(name)) ? ['hasKazooMutex' as const] : []),
  ];
}

/** Returns the reason why no lock may be granted, or null. A lock cannot wait for these permits, because their owners ignore its node. */
export function foreignSemaphoreRefusal({ leases = [], hasKazooMutex = false }: SemaphoreEvidence): string | null {
  if (leases.some((name) => CURATOR_PERMIT.test(name))) {
    return "the path is in use by Curator's InterProcessSemaphoreMutex or InterProcessSemaphoreV2, which ignore Grove's locks; use another path, or Curator's InterProcessMutex";
  }
  return hasKazooMutex ? "the path is in use by kazoo's Semaphore, which ignores Grove's locks; use another path, or kazoo's Lock" : null;
}
