import { ErrorCode, GroveError, type SessionsFilter } from '@grove/typescript';
import { mergedSessions, type ProbedReplica, type KnownSession } from '@grove/diagnosis';
import type { Context } from '../client/context';
import { probeOptions } from './probe';
import { callProbed } from './replica-calls';

export interface KnownSessions {
  /** The sessions, sorted by ID. */
  readonly sessions: readonly KnownSession[];
  /** Replicas that did not respond. The sessions of clients connected to these replicas are listed without connection details. */
  readonly missing: readonly ProbedReplica[];
}

/** Lists the sessions on all replicas in parallel and merges the results. */
export async function knownSessions(context: Context, probed: readonly ProbedReplica[], filter: SessionsFilter): Promise<KnownSessions> {
  const missing: ProbedReplica[] = [];
  const lists = await Promise.all(
    probed.map(async (each) => {
      try {
        if (each.examination !== null)
          return { replica: each.replica, sessions: await callProbed(each, (calls) => calls.listSessions(filter, probeOptions(context))) };
      } catch (error) {
        if (!(error instanceof GroveError) || error.code === ErrorCode.NOAUTH) throw error;
      }
      missing.push(each);
      return { replica: each.replica, sessions: [] };
    }),
  );
  return { sessions: mergedSessions(lists), missing };
}
