import { call } from '../calls';
import { sessionOf, type SessionJson } from '../cluster/examination-json';

/** Maximum number of ListSessions pages to read. This many pages hold a few thousand sessions. */
const PAGES_MAX = 20;

export interface Ephemerals {
  readonly paths: readonly string[];
  /** Number of sessions scanned. */
  readonly sessions: number;
  /** True if the scan covered every session and all of their ephemeral znodes. */
  readonly isComplete: boolean;
}

/**
 * Returns the paths of ephemeral znodes. Any replica can serve the request, because the owners of ephemeral znodes are part of the replicated
 * state.
 */
export async function readEphemerals(): Promise<Ephemerals> {
  const paths: string[] = [];
  let sessions = 0;
  let isCut = false;
  let afterSessionId = '0';
  for (let page = 0; page < PAGES_MAX; page += 1) {
    const response = await call<{ readonly sessions?: readonly SessionJson[]; readonly nextAfter?: string }>(
      'ListSessions',
      { afterSessionId },
      { service: 'DiagnosticsService' },
    );
    for (const session of (response.sessions ?? []).map(sessionOf)) {
      paths.push(...session.paths);
      sessions += 1;
      isCut ||= session.ephemerals > session.paths.length;
    }
    afterSessionId = response.nextAfter ?? '0';
    if (afterSessionId === '0') break;
  }
  return { paths, sessions, isComplete: afterSessionId === '0' && !isCut };
}
