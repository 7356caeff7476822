import { call } from '../calls';

/** Maximum number of ListSessions pages to read. This many pages hold a few thousand sessions. */
const PAGES_MAX = 20;

export interface Ephemerals {
  readonly paths: readonly string[];
  /** True if the scan covered every session and all of their ephemeral znodes. */
  readonly isComplete: boolean;
}

/**
 * Returns the paths of the ephemeral znodes at or below `root`. Any replica can serve the request, because the owners of ephemeral znodes
 * are part of the replicated state.
 */
export async function readEphemerals(root: string, signal: AbortSignal): Promise<Ephemerals> {
  const paths: string[] = [];
  let isCut = false;
  let afterSessionId = 0;
  for (let page = 0; page < PAGES_MAX; page += 1) {
    const response = await call('ListSessions', { afterSessionId, owningBelow: root }, { service: 'DiagnosticsService', signal });
    for (const session of response.sessions) {
      paths.push(...session.paths);
      isCut ||= session.ephemerals > session.paths.length;
    }
    isCut ||= response.partial === true;
    afterSessionId = response.nextAfter;
    if (afterSessionId === 0) break;
  }
  return { paths, isComplete: afterSessionId === 0 && !isCut };
}
