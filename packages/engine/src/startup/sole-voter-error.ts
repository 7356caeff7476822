const REMEDIES = {
  backup:
    "To restore a backup, run `grove-replica recover --from BACKUP_FILE` with this replica's usual options (--replica, --members, --data-dir).",
  directory:
    "To continue with the intact part of the data, run `grove-replica recover` with this replica's usual options (--replica, --members, --data-dir). To restore a backup, add --from BACKUP_FILE.",
} as const;

/**
 * Returns the error that stops the only voter of a cluster if its data is damaged. The damage is fatal because no other replica can become
 * leader and repair the data.
 */
export function soleVoterError(cause: string, recoverFrom: keyof typeof REMEDIES): Error {
  return new Error(
    `${cause}, and there is no other replica to restore it from: this replica is the only voter. ${REMEDIES[recoverFrom]} ` +
      "You can also pass an observer's data directory to --from. Corrupted stores are kept in the data directory as log.corrupt-N or snapshots.corrupt-N. " +
      'If the cluster does have other voters, start this replica with an empty data directory instead.',
  );
}
