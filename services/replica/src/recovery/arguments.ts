/** The parsed arguments of `grove-replica recover`. */
export interface RecoveryArguments {
  /** A data directory or backup file, or null for the replica's own data directory. */
  readonly from: string | null;
  /** Proceed even if another member is running and has data. */
  readonly isForced: boolean;
  readonly wantsHelp: boolean;
  /** The remaining arguments, which are replica settings. */
  readonly settings: readonly string[];
}

/** Returns the parsed arguments, or an error message. */
export function readRecoveryArguments(args: readonly string[]): RecoveryArguments | string {
  let from: string | null = null;
  let isForced = false;
  let wantsHelp = false;
  const settings: string[] = [];
  for (let n = 0; n < args.length; n += 1) {
    const arg = args[n] ?? '';
    if (arg === '--from' || arg.startsWith('--from=')) {
      from = arg === '--from' ? (args[(n += 1)] ?? '') : arg.slice('--from='.length);
      if (from === '') return '--from requires a data directory or a backup file';
    } else if (arg === '--force') isForced = true;
    else if (arg === '--help' || arg === '-h') wantsHelp = true;
    else settings.push(arg);
  }
  return { from, isForced, wantsHelp, settings };
}

export const recoveryHelp = `Usage: grove-replica recover [--from FOLDER|FILE] [--force] [settings of the replica]

Makes a NEW cluster from what is left of one: from the data folder of a single replica, or from a backup (grove snapshot save). For the day on which a majority of
the members is lost for ever; while a majority lives, or can be brought back, start that instead, and nothing is lost.

  --from FOLDER|FILE   What the cluster goes on from. By default this replica's own --data-dir.
  --force              Go on although another member answers and has data. Its clients would then be in another cluster than those of this one.

The settings are those with which the replica runs, as flags or GROVE_* variables: --replica, --members, --cluster, --data-dir and the certificates count.

  1. Stop all replicas, and see that nothing starts them again. Recover from the folder whose log goes furthest: of several, compare what this command says,
     with --from and a --data-dir to try.
  2. grove-replica recover --replica 1 --members LIST --data-dir DIR
     The number is that of the folder. What was in DIR before stays there, in before-recovery-TIME: delete it when all is well.
     New machines have other addresses? Put them into --members now.
  3. Start this replica as always. It leads at once, alone.
  4. Start the others with EMPTY data folders and the same --members. They are taken in and get their votes by themselves.

What changes for clients: all sessions have ended, with their ephemeral znodes and locks; zxids go on far above any that were given before, and cursors of watches
are COMPACTED, so that whoever resumes reads anew. A lost member that comes back with its old data is turned away.

Exit codes: 0 done, 1 failed (nothing was changed), 2 a mistake in the settings.
`;
