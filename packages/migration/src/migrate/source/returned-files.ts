import type { DirectoryListing } from '../../writing/directory-listing';
import { hexZxid } from '../wording';

/**
 * Returns the cause if a cluster that has returned its state is not sure to find it on these servers, or else null. Servers without that
 * state could elect a leader among themselves unless they are a minority.
 */
export function whyNotReturnedTo(listings: readonly DirectoryListing[], returnedZxid: number): string | null {
  if (returnedZxid === 0) return null;
  const current = listings.filter(({ snapshotZxid }) => (snapshotZxid ?? 0) >= returnedZxid).length;
  if (2 * current > listings.length) return null;
  return `Grove has returned its state at zxid ${hexZxid(returnedZxid)}, but only ${current} of these ${listings.length} servers have it. List all servers of the ensemble that it was returned to`;
}
