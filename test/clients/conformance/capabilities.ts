/** The features that a client may lack. README.md lists the scenarios that need each. */
export type Capability = 'sessionStream' | 'quotas';

/** A scenario, or another check that runs once per client. */
export interface Needs {
  readonly needs?: Capability | undefined;
}

interface Lacks {
  readonly lacks?: readonly Capability[];
}

/** Marks a check that applies only to clients with `capability`. No test is declared for the others. */
export function needing<Check extends object>(capability: Capability, check: Check): Check & Needs {
  return Object.assign(check, { needs: capability });
}

export function appliesTo({ lacks = [] }: Lacks, { needs }: Needs): boolean {
  return needs === undefined || !lacks.includes(needs);
}
