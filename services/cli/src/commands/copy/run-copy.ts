import type { Acl } from '@grove/typescript';
import { credentialFiles } from '@grove/migration/copy/credential-file';
import { follow } from '@grove/migration/copy/follow';
import type { OpenSide } from '@grove/migration/copy/side';
import type { CopyState } from '@grove/migration/copy/copy-state';
import { zooKeeperSides } from '@grove/migration/copy/zookeeper-side';
import type { ZooKeeperSecurity } from '@grove/migration/zookeeper-client/access';
import { absolutePath } from '@grove/subtree';
import { parseAcl } from '../../input/acl-text';
import { isReservedIn, withoutChroot } from '../../client/chroot';
import type { Context } from '../../client/context';
import { asCliError } from '../../client/migration-failure';
import { digestIdentitiesOf } from '../../client/subtree-cluster';
import { CliError, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { plural } from '../../output/plural';
import { Progress } from '../../output/progress';
import { parseZooKeeperAddress } from '../../zookeeper/address';
import { refuseBulkDeletion } from './bulk-deletion';
import { divergenceProblems, notCopied, summaryNotes, stoppedLine, summary } from './copy-report';
import { groveSides } from './grove-side';

export interface CopyCommandOptions {
  readonly once?: boolean;
  readonly delete?: boolean;
  readonly allowBulkDelete?: boolean;
  readonly allowPartial?: boolean;
  readonly skipHidden?: boolean;
  /** If set, every copied znode gets this ACL instead of its original ACL. */
  readonly acl?: string;
}

/** The ZooKeeper end of a copy. With the prefix `--from` it is the source, and with `--to` the target. */
export interface ZooKeeperEnd {
  readonly url: string;
  readonly security: ZooKeeperSecurity;
}

const RESET_WARNING =
  'warning: the copy gets new versions and zxids, which breaks fencing tokens and conditional writes that use a stored version';
const MIGRATE_HINT = '. To replace a ZooKeeper ensemble and keep them, use `grove migrate`';

/** Copies a subtree between ZooKeeper and Grove and follows its changes. `stateDirectory` holds the credential of an unfinished copy. */
export async function copyWithZooKeeper(
  context: Context,
  { url, security }: ZooKeeperEnd,
  grovePath: string | undefined,
  stateDirectory: string,
  options: CopyCommandOptions,
): Promise<void> {
  const { terminal } = context;
  const address = parseZooKeeperAddress(url);
  const path = checkPath(grovePath ?? address.path);
  if (isReservedIn(context, path)) throw usageError(`${path} is reserved by Grove; choose another path`);
  const isImport = security.prefix === '--from';
  const acl: readonly Acl[] | null = options.acl === undefined ? null : parseAcl(options.acl);
  const identities = digestIdentitiesOf(security.auth);
  const problems = new Set<string>();
  const onShortfall = (problem: string): void => {
    if (!problems.has(problem)) terminal.note(problem);
    problems.add(problem);
  };
  const zooKeeper = zooKeeperSides({ address, security, identities, giveUpAfterMs: context.timeoutMs, onShortfall });
  const grove = groveSides(context, path);
  const [openSource, openTarget]: readonly [OpenSide, OpenSide] = isImport ? [zooKeeper, grove] : [grove, zooKeeper];
  const targetRoot = isImport ? path : address.path;
  const inTarget = (paths: readonly string[]): string[] => paths.map((each) => absolutePath(targetRoot, each));
  const checkDeletions = (deleted: readonly string[], lost: number, kept: number): void =>
    refuseBulkDeletion(isImport ? context : withoutChroot(context), targetRoot, { paths: inTarget(deleted), lost, kept });
  const mayBeIncomplete = options.skipHidden === true;
  const once = options.once === true;
  const comparing = new Progress(terminal, 'compared');
  let isAgain = false;
  let hasWarned = false;
  const { zxid, tally } = await follow({
    openSource,
    openTarget,
    acl,
    deletes: options.delete === true,
    once,
    credentials: credentialFiles(stateDirectory),
    interrupted: terminal.interrupted,
    note: terminal.note,
    progress: (copyState, isFollowing) => {
      // The first progress is reported after both sides are connected and before the first write.
      if (!hasWarned) terminal.note(isImport ? RESET_WARNING + MIGRATE_HINT : RESET_WARNING);
      hasWarned = true;
      if (isFollowing)
        terminal.progress(`following: ${plural(copyState.znodes, 'znode')}; ${copyState.written} written, ${copyState.deleted} deleted`);
      else comparing.advance();
    },
    skipsHidden: mayBeIncomplete,
    ...(options.allowBulkDelete !== true && { checkDeletions }),
    onShortfall,
    onBehind: () => terminal.note('the source has changed; catching up'),
    onCaughtUp: (at, copyState) => {
      terminal.progress('');
      if (!isAgain) for (const line of summaryNotes(copyState)) terminal.note(line);
      if (!once && copyState.occupied.length > 0) terminal.note(notCopied(copyState, targetRoot));
      const end = once ? '' : '; caught up and following changes. Press Ctrl-C to finish the copy';
      const line = `in sync${isAgain ? ' again' : ''} at zxid ${at}, ${summary(copyState)}${end}`;
      report(context, at, copyState, line, { isFollowing: !once, mayBeIncomplete });
      isAgain = true;
    },
  }).catch((error: unknown) => {
    throw asCliError(error);
  });
  terminal.progress('');
  if (!once) {
    for (const problem of divergenceProblems(tally, targetRoot)) onShortfall(problem);
    const counts = { changedInTarget: tally.diverged('changed').length, unreadableInTarget: tally.diverged('unreadable').length };
    report(context, zxid, tally, stoppedLine(zxid, tally), { isFollowing: false, mayBeIncomplete, ...counts });
  }
  if (tally.occupied.length > 0) throw new CliError(notCopied(tally, targetRoot));
  if (problems.size > 0 && options.allowPartial !== true)
    throw new CliError('the target differs from the source, as reported above; correct that, or pass --allow-partial');
}

function report(context: Context, zxid: string, tally: CopyState, line: string, more: object): void {
  const { znodes, bytes, written, deleted, ephemerals, leftAlone } = tally;
  const values = { zxid, znodes, bytes, written, deleted, ephemerals, leftAlone, ...more };
  context.terminal.out(context.output === 'json' ? `${JSON.stringify(values)}\n` : `${line}\n`);
}
