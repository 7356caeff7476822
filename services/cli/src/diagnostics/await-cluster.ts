import { setTimeout as sleep } from 'node:timers/promises';
import { status } from '@grove/typescript';
import { reportingDelay } from '../client/session';
import { unlessInterrupted } from '../output/interrupt';
import { PROBE_TIMEOUT_MS } from './probe';
import { describeMistakes } from '../client/connection-error';
import type { Context } from '../client/context';

const RETRY_MS = 250;
/** The time that a command gets after the wait has used up --timeout. */
const LAST_ATTEMPT_MS = 1_000;

/** The commands that open no session, and so try each endpoint only once, by what they need. */
const NEEDS: readonly (readonly [RegExp, 'replica' | 'leader' | 'up'])[] = [
  [/^(?:init|check|top|sessions|history status|backup save)$/, 'replica'],
  [/^(?:member .*|leader|leader transfer|session close)$/, 'leader'],
  [/^status$/, 'up'],
];

/** Returns true if the command `name` makes its own calls instead of opening a session. */
export function isSessionless(name: string): boolean {
  return NEEDS.some(([names]) => names.test(name));
}

/**
 * If --timeout was given, waits for that long until the cluster can serve the sessionless command `name`. The command then runs in any
 * case, and reports a failure in its own way. Returns the context with the time that remains.
 */
export async function awaitCluster(name: string, context: Context): Promise<Context> {
  const need = NEEDS.find(([names]) => names.test(name))?.[1];
  if (need === undefined || context.hasDefaultTimeout === true) return context;
  const { endpoints, connection, terminal, timeoutMs } = context;
  const untilMs = performance.now() + timeoutMs;
  const leftMs = (): number => Math.round(untilMs - performance.now());
  const isReady = async (): Promise<boolean> => {
    const done = new AbortController();
    const options = { ...connection, clusterId: null, timeoutMs: Math.min(PROBE_TIMEOUT_MS, leftMs()), signal: done.signal };
    const responses = endpoints.map(async (endpoint) => {
      const { leader, notUpReason } = await status(endpoint, options);
      if (need === 'leader' ? leader === 0 : need === 'up' && notUpReason !== undefined) throw new Error('not ready');
    });
    const isServed = await Promise.any(responses).then(
      () => true,
      () => false,
    );
    done.abort();
    return isServed || (await describeMistakes(context, leftMs())) !== null;
  };
  const wait = async (): Promise<boolean> => {
    if (await unlessInterrupted(terminal, isReady())) return false;
    do await unlessInterrupted(terminal, sleep(Math.max(0, Math.min(RETRY_MS, leftMs()))));
    while (leftMs() > 0 && !(await unlessInterrupted(terminal, isReady())));
    return true;
  };
  const hasWaited = await reportingDelay(terminal, wait());
  return hasWaited ? { ...context, timeoutMs: Math.max(leftMs(), Math.min(timeoutMs, LAST_ATTEMPT_MS)) } : context;
}
