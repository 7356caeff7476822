import type { Examination, ReplicaStatus } from '@grove/wire';

/** Returns the report of an idle replica, with the given changes. */
export function examination(status: Partial<ReplicaStatus>, changes: Partial<Examination>): Examination {
  const positions = { term: 0, commitIndex: 0, appliedIndex: 0, digest: '', digestZxid: 0, historyFirstZxid: 0 };
  const counts = { znodes: 0, watches: 0, sessions: 0, connections: 0 };
  return {
    status: { replica: 1, role: 'follower', leader: 0, version: '', pid: 0, featureLevel: 0, ...positions, ...counts, ...status },
    findings: [],
    clockMs: 0,
    figures: {},
    members: [],
    inStep: [],
    featureLevelSupported: 0,
    ...changes,
  };
}
