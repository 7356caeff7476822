import { hostname, userInfo } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseLockNode, type LockNode } from '@grove/recipes/lock-rules';
import { ErrorCode, GroveError } from '@grove/typescript';
import type { Hold, HoldOptions, Recipes } from '@grove/typescript/recipes';
import { firstConnectionMs, type Context } from '../../client/context';
import { CliError, formatError, hasCode, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { recipesPackage } from '../../locks/load-recipes';
import { duration, readQueue, shownName } from '../../locks/lock-queue';
import { RetryReport, closeRecipes, commandOptions, openRecipes, reportOutages } from '../../locks/recipe-session';
import { runCommand } from '../../locks/run-command';
import { Interrupted } from '../../output/interrupt';

/** Implements `grove lock` and `grove elect`. */

interface WaitingOptions {
  /** Maximum time to wait for the lock, in seconds. */
  readonly wait?: number;
  readonly name?: string;
  readonly naming?: NonNullable<HoldOptions['naming']>;
}

export interface LockOptions extends WaitingOptions {
  readonly shared?: boolean;
  readonly permits?: number;
}

export interface ElectOptions extends WaitingOptions {
  readonly once?: boolean;
}

/** EX_TEMPFAIL from sysexits.h: a temporary failure, so try again later. */
const EX_TEMPFAIL = 75;

/** No "waiting" message is printed if the lock is acquired within this time. */
const QUIET_MS = 500;
const POLL_INTERVAL_MS = 2_000;

type LockType = Pick<LockNode, 'kind' | 'permits'>;
type Acquire = (grove: Recipes, options: HoldOptions, isRejoining: boolean) => Promise<Hold>;

export function lock(context: Context, path: string, command: readonly string[], options: LockOptions): Promise<number> {
  const { shared, permits } = options;
  if (shared === true && permits !== undefined) throw usageError('--shared and --permits cannot be used together');
  if (options.naming === 'kazoo' && permits !== undefined)
    throw usageError("--naming kazoo cannot be used with --permits, because a semaphore cannot share a path with kazoo's Semaphore");
  const type: LockType = { kind: permits !== undefined ? 'semaphore' : shared === true ? 'read' : 'exclusive', permits: permits ?? 1 };
  return holdAndRun(context, path, command, options, { type, isOnce: true, isService: false }, (grove, waiting) => {
    if (permits !== undefined) return grove.semaphore(path, permits, waiting);
    return shared === true ? grove.readLock(path, waiting) : grove.lock(path, waiting);
  });
}

export function elect(context: Context, path: string, command: readonly string[], options: ElectOptions): Promise<number> {
  const type: LockType = { kind: 'exclusive', permits: 1 };
  return holdAndRun(
    context,
    path,
    command,
    options,
    { type, isOnce: options.once === true, isService: true },
    (grove, waiting, isRejoining) => grove.campaign(path, waiting, isRejoining),
  );
}

async function holdAndRun(
  context: Context,
  path: string,
  command: readonly string[],
  { wait, name, naming }: WaitingOptions,
  { type, isOnce, isService }: { readonly type: LockType; readonly isOnce: boolean; readonly isService: boolean },
  acquire: Acquire,
): Promise<number> {
  if (checkPath(path) === '/') throw usageError('the root cannot be used as a lock; specify a path such as /locks/report');
  const { terminal } = context;
  const { WaitTimeoutError } = await recipesPackage();
  const stopping = new AbortController();
  void terminal.interrupted.then(() => stopping.abort(new Interrupted()));
  const startMs = performance.now();
  const connectMs = Math.max(firstConnectionMs(context), context.hasDefaultTimeout === true ? (wait ?? 0) * 1000 : 0);
  const grove = await openRecipes(context, Math.round(connectMs), stopping.signal);
  // The whole seconds that the first connection has taken count toward --wait.
  const spentSeconds = Math.floor((performance.now() - startMs) / 1000);
  const waiting: HoldOptions = {
    data: name ?? ownName(),
    signal: stopping.signal,
    ...(naming !== undefined && { naming }),
    ...(wait !== undefined && { timeoutMs: Math.round(Math.max(0, wait - spentSeconds) * 1000) }),
  };
  let isSecondReader = false;
  try {
    isSecondReader = wait !== 0 && (await checkReentry(context, grove, path, type, stopping.signal));
    for (let isRejoining = false; ; isRejoining = true) {
      const hold = await withProgress(
        context,
        grove,
        path,
        acquire(grove, { ...waiting, ...(isSecondReader && { timeoutMs: 0 }) }, isRejoining),
      );
      // Check for cancellation again, because Ctrl-C may have arrived just as the lock was acquired.
      stopping.signal.throwIfAborted();
      const code = await runCommand(command, {
        ...commandOptions(context, grove),
        environment: { GROVE_LOCK_PATH: path, GROVE_LOCK_TOKEN: String(hold.token), GROVE_LOCK_ZNODE: hold.znode },
        signal: hold.signal,
        holds: 'the lock',
        isService,
      });
      if (hold.isHeld) return code;
      const lost = `${formatError(hold.signal.reason)}. The command has exited (exit code ${code})`;
      if (isOnce || stopping.signal.aborted) throw new CliError(lost);
      terminal.note(`grove: ${lost}; rejoining the election`);
      // Do not await the release, because it can block until a replica is reachable. The next attempt to acquire the lock still takes
      // effect after the release.
      hold.release().catch(() => undefined);
    }
  } catch (error) {
    if (!(error instanceof WaitTimeoutError)) throw error;
    if (isSecondReader) throw reentryError(path);
    terminal.note(`grove: could not acquire ${path}${wait === 0 ? '' : ` within ${wait} s`}${await heldBy(grove, path)}`);
    return EX_TEMPFAIL;
  } finally {
    // Closing the session releases the lock. If no replica is reachable, the session expires instead.
    await closeRecipes(grove);
  }
}

/**
 * Fails if this command was started under a conflicting lock, which is released only after this command has exited. Returns true for a
 * second shared lock, which must not wait: it would wait only for an exclusive lock, which waits for the first.
 */
async function checkReentry({ environment }: Context, grove: Recipes, path: string, type: LockType, signal: AbortSignal): Promise<boolean> {
  const znode = environment['GROVE_LOCK_ZNODE'] ?? '';
  const held = environment['GROVE_LOCK_PATH'] === path ? parseLockNode(znode) : null;
  if (held === null || (await grove.client.exists(znode, { signal })) === null) return false;
  if ((await recipesPackage()).conflicts(held, type)) throw reentryError(path);
  return type.kind === 'read';
}

function reentryError(path: string): GroveError {
  const cause = 'this command runs under the same lock, which is not reentrant';
  return new GroveError(ErrorCode.BADARGUMENTS, path, `${cause}; to wait for it from a daemon, unset GROVE_LOCK_ZNODE`);
}

/**
 * Reports who holds the lock while this command waits for it. The first report is a normal line, so that it appears in logs; later reports
 * update a progress line.
 */
async function withProgress(context: Context, grove: Recipes, path: string, acquired: Promise<Hold>): Promise<Hold> {
  const { terminal } = context;
  const done = new AbortController();
  const report = async (): Promise<void> => {
    await sleep(QUIET_MS, undefined, { signal: done.signal });
    for (let isFirst = true; ;) {
      const line = await describeWait(grove, path);
      if (done.signal.aborted) return;
      if (line !== null && isFirst) terminal.note(`grove: ${line}`);
      else if (line !== null) terminal.progress(line);
      isFirst &&= line === null;
      if (!isFirst && terminal.isNoteInteractive !== true) return;
      await sleep(POLL_INTERVAL_MS, undefined, { signal: done.signal });
    }
  };
  // Ignore errors from the progress report, because the pending call to acquire the lock reports the same errors.
  report().catch(() => undefined);
  const stopReporting = reportOutages(context, grove, `still waiting for ${path} (use --wait to set a time limit)`);
  // A waiting call reports only its failures, about once per second. It reports throttling once, so silence is then no recovery.
  let isThrottled = false;
  const retries = new RetryReport(
    context,
    `wait for ${path}`,
    (quietMs) => !isThrottled && grove.state === 'CONNECTED' && quietMs > 2 * POLL_INTERVAL_MS,
  );
  const stopListening = grove.onEvent((event) => {
    if (event.type !== 'failed') return;
    isThrottled = hasCode(event.error, ErrorCode.THROTTLEDOP);
    retries.failed(event.error);
  });
  try {
    return await acquired;
  } finally {
    done.abort();
    stopListening();
    retries.stop();
    stopReporting();
    terminal.progress('');
  }
}

async function describeWait(grove: Recipes, path: string): Promise<string | null> {
  const { client } = grove;
  const queue = await readQueue(client, path).catch(() => []);
  const own = queue.findIndex(({ sessionId }) => sessionId === client.sessionId);
  const before = queue.slice(0, Math.max(0, own));
  const holders = before.filter(({ holds }) => holds);
  const [first] = holders;
  if (first === undefined) return null;
  const waiters = before.length - holders.length;
  const others = holders.length === 1 ? '' : ` and ${holders.length - 1} more`;
  const since = first.sinceMs === null ? '' : `, which joined the queue ${duration(Date.now() - first.sinceMs)} ago`;
  return `waiting for ${path}: held by ${shownName(first)}${others}${since}; ${waiters === 0 ? 'next in line' : `${waiters} more ahead in the queue`}`;
}

async function heldBy(grove: Recipes, path: string): Promise<string> {
  const queue = await Promise.race([readQueue(grove.client, path).catch(() => []), sleep(1_000, [], { ref: false })]);
  const holder = queue.find(({ holds }) => holds);
  return holder === undefined ? '' : `: held by ${shownName(holder)}`;
}

function ownName(): string {
  let user: string;
  try {
    user = userInfo().username;
  } catch {
    // Fall back to the numeric UID, because in a container the UID may have no user name.
    user = String(process.getuid?.() ?? 'unknown');
  }
  return `${user}@${hostname()}:${process.pid}`;
}
