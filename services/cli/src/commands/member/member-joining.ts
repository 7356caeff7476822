import { changeMembers, type DryRun, type Membership, type MembershipOptions } from '@grove/typescript';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Context } from '../../client/context';
import { formatError } from '../../errors/cli-error';
import { Progress } from '../../output/progress';

const POLL_INTERVAL_MS = 500;
/** A new replica that has not contacted the cluster within this time is assumed not to be running yet. */
const STARTED_MS = 3_000;
/** An observer that lags by fewer log entries than this counts as caught up. */
const CAUGHT_UP_LAG_MAX = 1_000;

type Member = Membership['members'][number] & DryRun['members'][number];

/**
 * If the output is a terminal, shows the progress of newly added replicas until they have caught up. Ctrl-C or an error stops only the
 * display; the replicas continue to join. Returns early if none of the replicas that still have to catch up is running.
 */
export async function showJoining(context: Context, replicas: readonly number[], options: MembershipOptions): Promise<void> {
  const { terminal } = context;
  if (!terminal.isInteractive || terminal.isNoteInteractive !== true) return;
  const interrupted = terminal.interrupted.then(() =>
    terminal.note('the replicas continue to join in the background; check with `grove member list`'),
  );
  try {
    await Promise.race([pollProgress(context, replicas, options), interrupted]);
  } catch (error) {
    terminal.note(`could not get the join progress (${formatError(error)}); check with \`grove member list\``);
  }
  terminal.progress('');
}

async function pollProgress({ terminal, endpoints }: Context, replicas: readonly number[], options: MembershipOptions): Promise<void> {
  const startMs = performance.now();
  /** Progress of the replicas that are catching up. The progress is reset whenever the set of these replicas changes. */
  let copying = { names: '', from: 0, progress: new Progress(terminal, '') };
  for (;;) {
    const members = await statesOf(endpoints, replicas, options);
    const waiting = members.filter((member) => !isCaughtUp(member));
    if (waiting.length === 0) {
      terminal.note(`${nameOf(members)} caught up`);
      return;
    }
    const absent = waiting.filter(({ incarnation, heard }) => incarnation === '' && !heard);
    if (absent.length === waiting.length && performance.now() - startMs > STARTED_MS) {
      terminal.note(`${nameOf(absent)} not running yet; a new replica joins automatically after you start it`);
      return;
    }
    const behind = waiting.reduce((sum, member) => sum + member.behind, 0);
    const names = nameOf(waiting);
    if (copying.names !== names || behind > copying.from) {
      copying = { names, from: behind, progress: new Progress(terminal, `${names} catching up:`, { total: behind }) };
    }
    if (absent.length === waiting.length) terminal.progress(`${names} not connected yet …`);
    else if (behind === copying.from)
      terminal.progress(`${names} receiving the cluster state; ${behind.toLocaleString('en-US')} log entries behind`);
    else copying.progress.reach(copying.from - behind);
    await sleep(POLL_INTERVAL_MS);
  }
}

/**
 * Returns whether each of the given members is reachable and how far it lags. The cluster includes this information in the result of a dry
 * run, so the function requests a dry run of an empty membership change.
 */
async function statesOf(endpoints: readonly string[], replicas: readonly number[], options: MembershipOptions): Promise<readonly Member[]> {
  const emptyChange = { version: null, joining: [], leaving: [], members: null, dryRun: true };
  const { members, dryRun } = await changeMembers(endpoints, emptyChange, options);
  return members
    .filter(({ replica }) => replicas.includes(replica))
    .map((member) => ({ heard: false, behind: 0, ...dryRun?.members.find(({ replica }) => replica === member.replica), ...member }));
}

function isCaughtUp({ voter, observer, incarnation, heard, behind }: Member): boolean {
  return voter || (observer === true && incarnation !== '' && heard && behind < CAUGHT_UP_LAG_MAX);
}

function nameOf(members: readonly Member[]): string {
  return `replica ${members.map(({ replica }) => replica).join(', ')} ${members.length === 1 ? 'is' : 'are'}`;
}
