import type { Acl, GroveClient } from '@grove/typescript';
import { until } from '../../cluster/until';
import type { Capability, Needs } from './capabilities';
import type { ClientNetwork } from './client-network';
import { ClientError, EVENTUALLY_MS, type Client, type Driver } from './driver';
import type { ConnectArguments, ErrorReport } from './protocol';
import type { TestClusters } from './test-clusters';

/** The limit for "at once". It allows for a busy machine, but not for a client that retries until its default timeout. */
export const AT_ONCE_MS = 5_000;

/** The shortest session that a cluster allows by default. A busy machine could lose a shorter one. */
export const SHORT_SESSION_MS = 4_000;

const ALL = 31;
export const OPEN: Acl[] = [{ rights: ALL, identity: { scheme: 'world', id: 'anyone' } }];
/** An ACL that denies the scenarios' anonymous clients everything. */
export const PRIVATE: Acl[] = [{ rights: ALL, identity: { scheme: 'user', id: 'ann' } }];

/** The environment of one scenario for one client. The scenario runs for all clients at the same time. */
export interface ScenarioContext {
  readonly clusters: TestClusters;
  /** A superuser's client, for setting up and checking the state independently of the client under test. */
  readonly admin: GroveClient;
  readonly driver: Driver;
  /** An anonymous client with default options, shared between scenarios. */
  readonly client: Client;
  /** An empty znode that belongs to this scenario and client. */
  readonly root: string;
  /** The parent of all clients' roots in this scenario. */
  readonly sharedRoot: string;
  /** The names of all clients that run the scenario. */
  readonly names: readonly string[];
  /** Connects a client, by default to the main cluster. The client is closed after the scenario. */
  readonly connect: (options?: Partial<ConnectArguments>) => Promise<Client>;
  /** Starts another process of the driver. It is killed after the scenario. */
  readonly startDriver: (args?: readonly string[], env?: Readonly<Record<string, string>>) => Driver;
  readonly has: (capability: Capability) => boolean;
  /** Starts proxies, by default for the main cluster. They are closed after the scenario. */
  readonly network: (targets?: readonly string[]) => Promise<ClientNetwork>;
  /** Waits until every client that is still running the scenario has called this function, then runs one caller's `action`. */
  readonly together: (action?: () => unknown) => Promise<void>;
}

/** Scenarios, keyed by the behaviour that they check. */
export type Scenarios = Readonly<Record<string, ((context: ScenarioContext) => Promise<void>) & Needs>>;

/** Asserts that `request` fails within `AT_ONCE_MS` with one of the error names and a message. Returns the error. */
export async function failure(request: Promise<unknown>, ...names: readonly string[]): Promise<ErrorReport> {
  const startMs = performance.now();
  const outcome = await request.then(
    () => 'success',
    (error: unknown) => error,
  );
  if (!(outcome instanceof ClientError) || !names.includes(outcome.report.name))
    throw new Error(`expected ${names.join(' or ')}, but the outcome was: ${String(outcome)}`);
  expect(outcome.report.message).not.toBe('');
  expect(performance.now() - startMs).toBeLessThan(AT_ONCE_MS);
  return outcome.report;
}

/** Polls `probe` until its result equals `expected`. */
export async function eventually(probe: () => unknown, expected: unknown, timeoutMs = EVENTUALLY_MS): Promise<void> {
  await until('the expected state', timeoutMs, async () => {
    expect(await probe()).toEqual(expected);
    return true;
  });
}

/** Returns the number of children of a znode in the latest state, or 0 if the znode does not exist. */
export async function childCount(admin: GroveClient, path: string): Promise<number> {
  return (await admin.exists(path, { consistency: 'linearizable' }))?.numChildren ?? 0;
}

/** Returns the paths of the ephemeral znodes in a subtree in the latest state, oldest first. */
export async function ephemeralsIn(admin: GroveClient, root: string): Promise<string[]> {
  const { nodes } = await admin.getSubtree(root, { consistency: 'linearizable' });
  return nodes
    .flatMap(({ path, stat }) => (stat?.kind === 'ephemeral' ? [{ path, czxid: stat.czxid }] : []))
    .sort((a, b) => a.czxid - b.czxid)
    .map(({ path }) => path);
}

/** Returns the numbers from 1 to `count`. */
export function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index + 1);
}
