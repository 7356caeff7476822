import { FEATURE_LEVEL_MIN, FEATURE_LEVEL_NEWEST } from '@grove/backup';
import {
  ErrorCode,
  GroveError,
  changeMembers,
  listMembers,
  type ClusterMember,
  type MemberAddress,
  type Membership,
  type MembershipChange,
  type MembershipOptions,
} from '@grove/typescript';
import type { Context } from '../../client/context';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { CliError, usageError } from '../../errors/cli-error';
import { addressMistake } from '../../input/address-mistake';
import { json, table } from '../../output/format';
import { printDryRun } from './member-dry-run';
import { showJoining } from './member-joining';
import { nextSteps } from './member-next-steps';
import { memberRoleOf } from './member-role';

/** Implements the `grove member` subcommands. */

export interface MemberOptions {
  readonly version?: number;
  /** If true, print what the change would do without applying it. */
  readonly dryRun?: boolean;
}

export interface AddOptions extends MemberOptions {
  readonly observer?: boolean;
  readonly replace?: readonly string[];
}

type Edit = Pick<MembershipChange, 'joining' | 'leaving' | 'observing' | 'promoting' | 'replacing'>;

const EMPTY_EDIT: Edit = { joining: [], leaving: [] };
/** Maximum number of attempts to apply an edit. An attempt is retried if the membership changes between the read and the update. */
const ATTEMPTS = 10;

export async function showMembers(context: Context): Promise<void> {
  show(context, await listMembers(context.endpoints, optionsOf(context)));
}

export async function addMembers(context: Context, texts: readonly string[], options: AddOptions): Promise<number> {
  const { observer = false, replace = [] } = options;
  if (observer && replace.length > 0) throw usageError('--observer cannot be used with --replace, because an observer does not vote');
  const exitCode = await applyEdit(context, options, ({ members }) => {
    const joining = texts.map(parseMember);
    const present = joining.find(({ replica }) => members.some((member) => member.replica === replica));
    if (present !== undefined)
      throw usageError(`replica ${present.replica} is already a member (to change its address, use grove member move)`);
    if (observer) return { ...EMPTY_EDIT, observing: joining };
    return { ...EMPTY_EDIT, joining, ...(replace.length === 0 ? {} : { replacing: replace.map(parseNumber) }) };
  });
  const added = texts.map((text) => parseMember(text).replica);
  if (exitCode === 0 && options.dryRun !== true) await showJoining(context, added, optionsOf(context));
  return exitCode;
}

export function moveMembers(context: Context, texts: readonly string[], options: MemberOptions): Promise<number> {
  return applyEdit(context, options, ({ members }) => {
    const joining = texts.map((text) => {
      const moved = parseMember(text);
      const { replica, peerAddress, clientAddress } = memberOf(members, moved.replica);
      if (!text.includes('/') && clientAddress !== parseMember(`${replica}=${peerAddress}`).clientAddress)
        throw usageError(
          `replica ${replica} has the client address ${clientAddress}, which this would reset; name it too: ${text}/HOST:CLIENTPORT`,
        );
      return moved;
    });
    return { ...EMPTY_EDIT, joining };
  });
}

export function removeMembers(context: Context, texts: readonly string[], options: MemberOptions): Promise<number> {
  return applyEdit(context, options, () => ({ ...EMPTY_EDIT, leaving: texts.map(parseNumber) }));
}

export function promoteMembers(context: Context, texts: readonly string[], options: MemberOptions): Promise<number> {
  return applyEdit(context, options, () => ({ ...EMPTY_EDIT, promoting: texts.map(parseNumber) }));
}

/** Turns voters into observers. Their addresses stay the same. */
export function demoteMembers(context: Context, texts: readonly string[], options: MemberOptions): Promise<number> {
  return applyEdit(context, options, ({ members }) => ({
    ...EMPTY_EDIT,
    observing: texts.map(parseNumber).map((replica) => {
      const { peerAddress, clientAddress } = memberOf(members, replica);
      return { replica, peerAddress, clientAddress };
    }),
  }));
}

/**
 * Raises the cluster's feature level, which enables the features of a newer Grove version. The operation is irreversible and idempotent.
 */
export async function raiseLevel(context: Context, level: string | undefined, { dryRun = false }: MemberOptions): Promise<number> {
  if (level !== undefined && !/^[1-9][0-9]{0,8}$/.test(level))
    throw usageError(`invalid feature level "${level}"; expected a positive integer`);
  const before = await listMembers(context.endpoints, optionsOf(context));
  const featureLevel = level === undefined ? await highestLevel(context, before.featureLevel) : Number(level);
  const change = { version: null, ...EMPTY_EDIT, members: null, featureLevel, dryRun };
  const after = await changeMembers(context.endpoints, change, optionsOf(context));
  const unchanged = `nothing was changed: the feature level is already ${after.featureLevel}; a higher level may need a newer version of Grove`;
  if (dryRun && featureLevel > 0)
    context.terminal.hint(`the feature level is ${before.featureLevel}, and the requested level is ${featureLevel}`);
  return printResult(context, after, after.featureLevel === before.featureLevel ? [unchanged] : []);
}

/**
 * Returns the highest level that any member supports, so that an unfinished upgrade fails the raise even if an old replica receives it. If no
 * member reports its level, -1 leaves the choice to the receiving replica.
 */
async function highestLevel(context: Context, current: number): Promise<number> {
  // An upgrade waits for this level, while its first replica may already support a higher one.
  if (current < FEATURE_LEVEL_MIN) return FEATURE_LEVEL_MIN;
  const probed = await probeAllReplicas(context);
  const highest = Math.max(0, ...probed.map(({ examination }) => examination?.featureLevelSupported ?? 0));
  const silent = probed.find(({ replica, status }) => replica !== null && status === null);
  // Any actual raise fails while a member is unreachable. Without one, the command would report that there is nothing to do.
  if (silent !== undefined && highest <= current && current < FEATURE_LEVEL_NEWEST)
    throw new CliError(`replica ${silent.replica} is unreachable, and may support a higher feature level; start it or remove it`);
  return highest === 0 ? -1 : highest;
}

/**
 * Applies a membership edit with optimistic concurrency. Each attempt is conditional on the membership version that it read, so an edit is
 * never applied twice or on top of a concurrent change.
 */
async function applyEdit(context: Context, { version, dryRun = false }: MemberOptions, editOf: (now: Membership) => Edit): Promise<number> {
  const options = optionsOf(context);
  for (let attempt = 1; ; attempt += 1) {
    const now = await listMembers(context.endpoints, options);
    const change = { ...editOf(now), version: version ?? now.version, members: null, dryRun };
    try {
      const after = await changeMembers(context.endpoints, change, options);
      return printResult(context, after, nextSteps(now.members, after.members));
    } catch (error) {
      const isOutdated = error instanceof GroveError && error.code === ErrorCode.BADVERSION && version === undefined;
      if (!isOutdated || attempt === ATTEMPTS) throw error;
    }
  }
}

/** Prints the result and returns the exit code. A dry run omits the notes. */
function printResult(context: Context, membership: Membership, notes: readonly string[]): number {
  if (membership.dryRun !== undefined) return printDryRun(context, membership, membership.dryRun);
  show(context, membership);
  for (const note of notes) context.terminal.hint(note);
  return 0;
}

function memberOf(members: readonly ClusterMember[], replica: number): ClusterMember {
  const member = members.find((each) => each.replica === replica);
  if (member === undefined) throw usageError(`replica ${replica} is not a member; \`grove member list\` shows the IDs`);
  return member;
}

function parseNumber(text: string): number {
  if (!/^[1-9]$/.test(text)) throw usageError(`invalid replica ID "${text}"; expected 1 to 9`);
  return Number(text);
}

function optionsOf(context: Context): MembershipOptions {
  return { timeoutMs: context.timeoutMs, auth: context.auth, ...context.connection };
}

/** Parses `N=HOST:PEERPORT[/HOST:CLIENTPORT]`, the syntax of the replica's --members setting. The server validates the addresses. */
function parseMember(text: string): MemberAddress {
  const [, number = '', peerAddress = '', clientAddress] = /^([1-9])=([^/,\s]+)(?:\/([^/,\s]+))?$/.exec(text) ?? [];
  const [, host = '', port = ''] = /^(.+):([0-9]{1,5})$/.exec(peerAddress) ?? [];
  if (number === '' || host === '')
    throw usageError(`"${text}" is not N=HOST:PEERPORT[/HOST:CLIENTPORT] with N from 1 to 9 (for example 4=h4:7420)`);
  const mistake = addressMistake(peerAddress) ?? addressMistake(clientAddress ?? peerAddress);
  if (mistake !== null) throw usageError(`"${text}" has an invalid address; ${mistake}`);
  return { replica: Number(number), peerAddress, clientAddress: clientAddress ?? `${host}:${Number(port) - 10}` };
}

function show({ terminal, output }: Context, membership: Membership): void {
  if (output === 'json') {
    terminal.out(json(membership));
    return;
  }
  const head = ['REPLICA', 'ROLE', 'PEERS', 'CLIENTS'];
  terminal.out(table([head, ...membership.members.map(row)]));
  terminal.note(`version ${membership.version}`);
  terminal.note(`feature level ${membership.featureLevel}`);
}

function row(member: ClusterMember): string[] {
  return [String(member.replica), memberRoleOf(member), member.peerAddress, member.clientAddress];
}
