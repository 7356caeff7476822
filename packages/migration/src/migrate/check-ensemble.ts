import type { ServerSummary } from '../zookeeper-state';
import type { Context } from './context';
import { assess } from './check/assess';
import type { Finding, Setting } from './check/assessment';
import { surveyData, type DataSurvey } from './check/data-survey';
import { interruptibly } from './interruption';
import { listFences } from './source/fences';
import { Selection } from './source/selection';
import { loadState, withSource, type SourceOptions } from './source/source';

export interface EnsembleCheck {
  /** The settings of `grove-replica` that match ZooKeeper's. */
  readonly settings: readonly Setting[];
  readonly findings: readonly Finding[];
  readonly survey: DataSurvey;
  /** ZooKeeper's last zxid. */
  readonly zxid: number;
  readonly servers: readonly ServerSummary[];
}

/** Reads ZooKeeper's files, and returns what a migration needs and what blocks it. Does not contact the cluster. */
export function checkEnsemble(context: Context, servers: readonly string[], options: SourceOptions): Promise<EnsembleCheck> {
  const { terminal } = context;
  return interruptibly(terminal, (signal) =>
    withSource(context, servers, options, signal, async (source) => {
      const state = await loadState(context, source, false, signal);
      const survey = await surveyData(new Selection(state, false), terminal, signal);
      const { settings, findings } = await assess(source, state, survey);
      const [placed] = await listFences(source);
      if (placed !== undefined) {
        const message = `${placed.server.files.label} is fenced for the Grove cluster ${placed.fence.clusterId}, so it cannot start or elect a leader. Unless Grove has taken over, run \`grove migrate unfence\``;
        findings.unshift({ severity: 'blocker', topic: 'fenced', message });
      }
      return { settings, findings, survey, zxid: state.lastZxid, servers: state.servers };
    }),
  );
}
