import { addSession, type KnownSession, type ProbeFailure } from '@grove/diagnosis';
import { queryReplica, clusterMembers } from '../cluster/query-replicas';

/** Number of ephemeral znode paths shown in each row of the session table. The details panel of a session loads more paths. */
export const PATHS_SHOWN = 3;

export interface SessionsRead {
  readonly sessions: ReadonlyMap<number, KnownSession>;
  /** Replicas that did not respond. If a client is connected to one of these replicas, its host is known but its other details are not. */
  readonly missing: readonly { readonly replica: number; readonly silence: ProbeFailure }[];
  readonly isComplete: boolean;
  /** True if the list contains every session. This is the case once at least one replica has returned its last page of sessions. */
  readonly hasAll: boolean;
  /** True if at least one replica responded. */
  readonly hasResponse: boolean;
  /** True if the caller sees only the sessions of its own identity. */
  readonly isPartial: boolean;
}

export interface SessionsFilter {
  readonly sessionId?: number;
  /** Selects only sessions that own an ephemeral znode at or below this path. */
  readonly owningBelow?: string;
}

/** Reads the sessions from all replicas in parallel, page by page. Calls `onProgress` after each round with the results so far. */
export async function readSessions(
  filter: SessionsFilter,
  signal: AbortSignal,
  onProgress: (read: SessionsRead) => void,
  pathsKept = PATHS_SHOWN,
): Promise<void> {
  const sessions = new Map<number, KnownSession>();
  const missing: SessionsRead['missing'][number][] = [];
  let hasResponse = false;
  let hasAll = false;
  let isPartial = false;
  let cursors = (await clusterMembers()).map(({ replica }) => ({ replica, afterSessionId: 0 }));
  while (cursors.length > 0 && !signal.aborted) {
    const responses = await Promise.all(
      cursors.map(({ replica, afterSessionId }) =>
        queryReplica(replica, 'ListSessions', { ...filter, afterSessionId }, 'DiagnosticsService'),
      ),
    );
    cursors = [];
    for (const { replica, answer, silence } of responses) {
      if (answer === null) {
        missing.push({ replica, silence });
        continue;
      }
      hasResponse = true;
      isPartial ||= answer.partial === true;
      for (const session of answer.sessions) addSession(sessions, { ...session, paths: session.paths.slice(0, pathsKept) }, replica);
      if (answer.nextAfter === 0) hasAll = true;
      else cursors.push({ replica, afterSessionId: answer.nextAfter });
    }
    if (!signal.aborted) onProgress({ sessions, missing, isComplete: cursors.length === 0, hasAll, hasResponse, isPartial });
  }
}
