import { GroveError, type SessionsFilter } from '@grove/typescript';
import { mergedSessions, type ProbedReplica, type KnownSession } from '@grove/diagnosis';
import type { Context } from '../client/context';
import { probeFailureOf, probeOptions } from './probe';
import { callProbed } from './replica-calls';

export interface KnownSessions {
  /** The sessions, sorted by ID. */
  readonly sessions: readonly KnownSession[];
  /** Replicas that did not respond. The sessions of clients connected to these replicas are listed without connection details. */
  readonly missing: readonly ProbedReplica[];
  /** True if the caller is no superuser, and so sees only the sessions of its own identity. */
  readonly isPartial: boolean;
}

/** Lists the sessions on all replicas in parallel and merges the results. */
export async function knownSessions(context: Context, probed: readonly ProbedReplica[], filter: SessionsFilter): Promise<KnownSessions> {
  const missing: ProbedReplica[] = [];
  let isPartial = false;
  const lists = await Promise.all(
    probed.map(async (each) => {
      try {
        if (each.status !== null) {
          const sessions = await callProbed(each, (calls) => calls.listSessions(filter, probeOptions(context), () => (isPartial = true)));
          return { replica: each.replica, sessions };
        }
        missing.push(each);
      } catch (error) {
        if (!(error instanceof GroveError)) throw error;
        missing.push({ ...each, silence: probeFailureOf(context, error) });
      }
      return { replica: each.replica, sessions: [] };
    }),
  );
  return { sessions: mergedSessions(lists), missing, isPartial };
}
