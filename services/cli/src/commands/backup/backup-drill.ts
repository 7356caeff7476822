import { createHash, randomBytes } from 'node:crypto';
import { whyEmpty } from '@grove/backup';
import { connect } from '@grove/typescript';
import { withRecoveredReplica } from '@grove/local-cluster';
import { UNIT_MS } from '@grove/platform/duration';
import { interruptSignal, unlessInterrupted } from '../../output/interrupt';
import { compareRestored } from './compare-restored';
import type { SourceOptions } from './continuous-source';
import { loadNewest, type NewestBackup } from './newest-backup';
import type { Context } from '../../client/context';
import { CliError, formatError } from '../../errors/cli-error';
import { json, seconds, table } from '../../output/format';
import { colored } from '../../output/piece';
import { plural } from '../../output/plural';
import { Progress } from '../../output/progress';

export interface DrillOptions extends SourceOptions {
  /** In milliseconds. */
  readonly maxAge?: number;
  readonly allowEmpty?: boolean;
}

/** The default limits, which suit a nightly backup file and a continuous backup with default settings. */
const FILE_AGE_MS_MAX = 25 * UNIT_MS.h;
const CONTINUOUS_AGE_MS_MAX = 10 * UNIT_MS.m;
/** How far the clock that dated the backup may be ahead of this machine's. */
const CLOCK_SKEW_MS = 5 * UNIT_MS.m;

/** Implements `grove backup drill`. Returns exit code 1 if the backup is too old. */
export async function drillBackup(context: Context, source: string, options: DrillOptions): Promise<number> {
  const { terminal } = context;
  const nowMs = Date.now();
  const newest = await loadNewest(context, source, options);
  const { cluster, clusterUuid = null, zxid, znodes, savedMs } = newest.state.header;
  const emptiness = options.allowEmpty === true ? null : whyEmpty(znodes);
  if (emptiness !== null) throw new CliError(`${emptiness}. To accept it, pass --allow-empty`);
  const ageMs = nowMs - savedMs;
  const maxAgeMs = options.maxAge ?? (newest.isContinuous ? CONTINUOUS_AGE_MS_MAX : FILE_AGE_MS_MAX);
  const { recoverySeconds, compared } = await restoreAndCompare(context, newest);
  const problem = ageProblemOf(ageMs, maxAgeMs);
  const saved = new Date(savedMs).toISOString();
  if (context.output === 'json') {
    const ages = { ageSeconds: Math.max(0, ageMs) / 1000, maxAgeSeconds: maxAgeMs / 1000 };
    const facts = { backup: newest.location, cluster, clusterId: clusterUuid, zxid, saved, ...ages, znodes, compared, recoverySeconds };
    terminal.out(json({ passed: problem === null, ...facts }));
  } else {
    terminal.out(
      table([
        ['backup', newest.location],
        ['cluster', clusterUuid === null ? cluster : `${cluster}, ID ${clusterUuid}`],
        ['saved', `${saved}, ${ageText(ageMs)} ago, at zxid ${zxid}`],
        ['recovery', `a scratch replica was ready after ${seconds(recoverySeconds)}`],
        ['verified', `it returned ${plural(compared, 'znode')} unchanged, and accepted a write`],
      ]),
    );
    if (problem === null) terminal.out('the drill passed\n');
  }
  if (problem !== null) terminal.note(colored('red', 'grove:'), ` the drill failed: ${problem}`);
  return problem === null ? 0 : 1;
}

async function restoreAndCompare(
  { terminal, timeoutMs }: Context,
  { location, state, recoverArguments }: NewestBackup,
): Promise<{ readonly recoverySeconds: number; readonly compared: number }> {
  // A superuser that exists only in the scratch replica can read every znode, whatever the backup's ACLs and access policy.
  const credential = `drill:${randomBytes(16).toString('hex')}`;
  const settings = { 'superuser-digest': `drill:${createHash('sha1').update(credential).digest('base64')}` };
  const signal = interruptSignal(terminal);
  const startMs = performance.now();
  terminal.progress(`restoring ${location} into a scratch replica …`);
  const onProgress = (line: string): void => terminal.progress(line);
  return withRecoveredReplica({ recoverArguments, settings, signal, onProgress }, async (endpoint) => {
    const recoverySeconds = Math.round(performance.now() - startMs) / 1000;
    const client = await connect({ endpoints: [endpoint], auth: [{ scheme: 'digest', credential }], giveUpAfterMs: timeoutMs });
    try {
      const progress = new Progress(terminal, 'compared', { total: state.header.znodes });
      await unlessInterrupted(terminal, compareRestored(client, state, progress));
      await unlessInterrupted(terminal, client.create(`/drill-${randomBytes(8).toString('hex')}`, ''));
      return { recoverySeconds, compared: progress.done };
    } finally {
      await client.close(0);
    }
  }).catch((error: unknown) => {
    signal.throwIfAborted();
    throw new CliError(`the drill of ${location} failed: ${error instanceof Error ? error.message : formatError(error)}`);
  });
}

function ageProblemOf(ageMs: number, maxAgeMs: number): string | null {
  if (ageMs < -CLOCK_SKEW_MS) return `the backup is dated ${ageText(-ageMs)} in the future, so its age is unknown; check the clocks`;
  if (ageMs <= maxAgeMs) return null;
  return `the backup is ${ageText(ageMs)} old, and the limit is ${ageText(maxAgeMs)} (--max-age); check that backups are still being saved`;
}

function ageText(ms: number): string {
  const unit = (['d', 'h', 'm'] as const).find((each) => ms >= 2 * UNIT_MS[each]) ?? 's';
  return `${Number((Math.max(0, ms) / UNIT_MS[unit]).toFixed(1))}${unit}`;
}
