import { parseMoment, type Moment } from '@grove/backup/continuous/reading/moment';
import { SettingError, parseLocation, type Location } from '@grove/backup/continuous/storage/location';

/** The parsed arguments of `grove-replica recover`. */
export interface RecoveryArguments {
  /** The data directory, backup file or continuous backup to recover from, or null to use the replica's own data directory. */
  readonly from: Location | null;
  /** The moment of a continuous backup, or null if none was given. */
  readonly at: Moment | null;
  /** The age identity files for an encrypted continuous backup. */
  readonly identityFiles: readonly string[];
  /** If true, recovery proceeds even if another member is running and has data. */
  readonly isForced: boolean;
  /** If true, the recovered cluster gets a new cluster ID instead of keeping the source's. */
  readonly needsNewClusterId: boolean;
  /** If true, sequence counters are not advanced. */
  readonly keepsSequences: boolean;
  readonly wantsHelp: boolean;
  /** The remaining arguments, which are replica settings. */
  readonly settings: readonly string[];
}

/** Returns the parsed arguments, or an error message. */
export function readRecoveryArguments(args: readonly string[]): RecoveryArguments | string {
  try {
    return parse(args);
  } catch (error) {
    if (error instanceof SettingError) return error.message;
    throw error;
  }
}

function parse(args: readonly string[]): RecoveryArguments | string {
  let from: Location | null = null;
  let at: Moment | null = null;
  const identityFiles: string[] = [];
  let isForced = false;
  let needsNewClusterId = false;
  let keepsSequences = false;
  let wantsHelp = false;
  const settings: string[] = [];
  for (let n = 0; n < args.length; n += 1) {
    const arg = args[n] ?? '';
    const [, flag, inline] = /^(--from|--at|--identity)(?:=(.*))?$/s.exec(arg) ?? [];
    const value = flag === undefined ? '' : (inline ?? args[(n += 1)] ?? '');
    if (flag === '--from') {
      if (value === '') return '--from requires a data directory, a backup file or the URL of a continuous backup';
      from = parseLocation(value, flag);
    } else if (flag === '--identity') {
      if (value === '') return '--identity requires a file';
      identityFiles.push(value);
    } else if (flag === '--at') at = parseMoment(value, Date.now());
    else if (arg === '--force') isForced = true;
    else if (arg === '--new-cluster-id') needsNewClusterId = true;
    else if (arg === '--keep-sequences') keepsSequences = true;
    else if (arg === '--help' || arg === '-h') wantsHelp = true;
    else settings.push(arg);
  }
  return { from, at, identityFiles, isForced, needsNewClusterId, keepsSequences, wantsHelp, settings };
}

export const recoveryHelp = `Usage: grove-replica recover [--from DIR|FILE|URL] [options] [replica settings]

Creates a NEW cluster from the data directory of one replica, from a backup (grove backup save),
or from a continuous backup (--backup-url).
Use it only if a majority of the voters is permanently lost: writes missing from the source are lost.
If a majority can be restarted with its data, restart it instead; that loses no writes.

Options:
  --from SOURCE     Data directory, backup file or continuous backup (a directory or s3://BUCKET/PREFIX)
                    to recover from. Default: --data-dir.
  --at TIME|ZXID    Moment of a continuous backup: a zxid, a time such as 14:30, "yesterday 14:30" or
                    2026-01-31T14:30 (local unless it has a zone), or a duration such as "1 week ago".
                    See grove backup list. Default: the latest moment.
  --identity FILE   age identity file for an encrypted continuous backup. Repeatable.
  --force           Recover even if another member is running and has data. This can leave two
                    separate clusters, each with its own clients. Without --at, also accept a backup that
                    ends while ZooKeeper was authoritative.
  --new-cluster-id  Assign a new cluster ID, so that the original cluster's clients refuse this
                    cluster. Use it for a test copy. Default: keep the ID.
  --keep-sequences  Do not advance the sequence counters. Sequential names that were issued after the
                    recovered moment are then issued again. Default: skip at least a million numbers.

Pass the replica's usual settings, as flags or GROVE_* variables. In particular, recovery uses
--replica, --members, --cluster, --data-dir, --backup-s3-* and the --peer-tls-* files.

Procedure:
  1. Stop all replicas, and make sure that no supervisor restarts them.
  2. Choose the surviving data directory with the highest zxid. To see a directory's zxid, run this
     command with --from set to that directory and --data-dir set to an empty scratch directory.
  3. Recover the chosen directory:
       grove-replica recover --replica N --members LIST --data-dir DIR
     N is the ID of the replica that owned DIR. If any addresses have changed, put the new ones in LIST.
     The previous data is moved to DIR/before-recovery-TIME. Delete it after verifying the new cluster.
  4. Start this replica as usual. It becomes the leader and the only voter.
  5. Start the other replicas with EMPTY data directories and the same --members. They join and become
     voters automatically.

Effects:
  - The cluster ID is kept, so clients that expect it can connect to the recovered cluster.
  - All sessions are closed, which deletes their ephemeral znodes and releases their locks.
  - New zxids are far higher than any that the old cluster issued.
  - Sequential names skip at least a million numbers, also under parents that are created later.
  - The access policy returns to the source's state. Certificate revocations are kept if --data-dir or a
    continuous backup in --from has them. Repeat any other revocation, removal of a user or password change.
  - Resuming a watch from an old cursor fails with COMPACTED, so the client must read the data again.
  - A former member that returns with its old data is rejected.

Exit codes: 0 success, 1 failure (the existing data was not replaced), 2 invalid arguments or settings.
`;
