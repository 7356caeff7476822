import type { ZooKeeperState } from '../../zookeeper-state';
import type { Context } from '../context';
import { OperatorError } from '../../operator-error';
import type { Finding } from '../check/assessment';
import type { DataSurvey } from '../check/data-survey';
import { formatAddress } from '../config/member-address';
import type { Source } from '../source/source';
import { counted } from '../wording';
import { clientNeeds, neededValue, type ClientNeeds } from './client-needs';
import { examineTarget, exceededLimits } from './cluster-checks';
import { targetFindings } from './replica-settings';
import { ReturningSessions } from './returning-sessions';
import type { RunOptions } from './run-options';
import type { RunReport } from './run-report';
import { awaitSessions, reportSessions, whyClientsAreLost } from './session-report';

/** Time beyond the longest session timeout for the leader to expire a session, possibly after an election. */
const EXPIRY_MARGIN_MS = 10_000;

export interface ClientCheckDeps {
  readonly context: Context;
  readonly options: RunOptions;
  readonly source: Source;
  readonly state: ZooKeeperState;
  readonly report: RunReport;
  readonly signal: AbortSignal;
}

export interface Switched {
  /** A time before the finish was sent. */
  readonly stoppedMs: number;
  readonly finishedZxid: number;
}

/** Checks that ZooKeeper's clients can use the cluster: by the settings before the switch, and by the sessions after it. */
export class ClientCheck {
  private constructor(
    private readonly deps: ClientCheckDeps,
    private readonly survey: DataSurvey,
    private readonly needs: ClientNeeds,
  ) {}

  /** Reads ZooKeeper's settings once, because those of its processes are not visible after a stop. */
  static async start(deps: ClientCheckDeps, survey: DataSurvey): Promise<ClientCheck> {
    return new ClientCheck(deps, survey, await clientNeeds(deps.source, deps.state, survey));
  }

  /** Examines the cluster as it is now. */
  async findings(): Promise<Finding[]> {
    const { context, options, signal } = this.deps;
    const target = await examineTarget(context, signal);
    return [
      ...exceededLimits(target.replicas, this.survey).map((message): Finding => ({ severity: 'blocker', topic: 'limits', message })),
      // After an offline conversion, the operator has time to restart the replicas.
      ...targetFindings(this.needs, target).map((finding): Finding =>
        options.offline === true ? { ...finding, severity: 'warning' } : finding,
      ),
    ];
  }

  /** Reports how many sessions came back, and throws if their clients evidently cannot use the cluster. `cancel` ends it silently. */
  async confirmSessions({ stoppedMs, finishedZxid }: Switched, cancel: AbortSignal): Promise<void> {
    const { context, options, state, report, signal } = this.deps;
    if (options.offline === true) return;
    const timeoutsMs = state.sessions().map(({ timeoutMs }) => timeoutMs);
    const sessions = new ReturningSessions(timeoutsMs, stoppedMs);
    const waits = options.watchRestart > 0;
    const deadlineMs = waits ? performance.now() + timeoutsMs.reduce((one, other) => Math.max(one, other), 0) + EXPIRY_MARGIN_MS : 0;
    const refusedClients = await awaitSessions({ context, sessions, finishedZxid, deadlineMs, signal: AbortSignal.any([signal, cancel]) });
    if (cancel.aborted) return;
    reportSessions(sessions, report);
    const { expired, pending } = sessions.counts;
    if (pending > 0) signal.throwIfAborted();
    if (!waits || expired + pending === 0) return;
    const reason = whyClientsAreLost(sessions, { refusedClients, closedAddresses: await this.closedAddresses() });
    if (reason === null) return;
    const message = `${counted(expired + pending, 'session')} did not come back, and ${reason}`;
    if (options.allow?.includes('lost-sessions') !== true) throw new OperatorError(message);
    report.warn(message);
  }

  /** Probes each server's client port from that server's host. */
  private async closedAddresses(): Promise<string[]> {
    const probes = this.needs.servers.map(async (server, at) => {
      const port = Number(neededValue(server, 'zookeeper-port') ?? 0);
      if (port === 0) return [];
      const address = { host: server.listenHost || (server.host ?? '127.0.0.1'), port };
      const probed = await this.deps.source.servers[at]?.probe(address).catch(() => undefined);
      return probed?.state === 'refused' ? [formatAddress(address)] : [];
    });
    return (await Promise.all(probes)).flat();
  }
}
