import { describeMistakes } from '../../client/connection-error';
import type { Context } from '../../client/context';
import { chooseEndpoints } from '../../client/resolve-cluster';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { replicaLabel } from '../../diagnostics/replica-label';
import { CliError, formatError } from '../../errors/cli-error';
import { json, table } from '../../output/format';
import { unlessInterrupted } from '../../output/interrupt';
import { version } from '../../version';

/** Response timeout per replica. It is short, because the command is also used without a cluster. */
const TIMEOUT_MS = 1_000;

interface ServerVersion {
  readonly replica: number;
  readonly endpoint: string;
  readonly version: string;
  readonly featureLevel: number;
}

/** Prints the version of the CLI and of each reachable replica. An unreachable cluster is not an error. */
export async function showVersions(context: Context, options: { readonly client?: boolean }): Promise<void> {
  const { terminal } = context;
  const { servers, notes } =
    options.client === true ? { servers: [], notes: [] } : await unlessInterrupted(terminal, queryServers(context));
  if (context.output === 'json') {
    const featureLevel = servers.length === 0 ? null : Math.max(...servers.map((each) => each.featureLevel));
    terminal.out(json({ client: version(), servers, featureLevel }));
  } else {
    const rows = servers.map((each) => [`replica ${each.replica}`, `${each.version} (feature level ${each.featureLevel})`]);
    terminal.out(table([['client', version()], ...rows]));
  }
  for (const note of notes) terminal.note(`grove: ${note}`);
}

async function queryServers(context: Context): Promise<{ readonly servers: readonly ServerVersion[]; readonly notes: readonly string[] }> {
  try {
    const endpoints = await chooseEndpoints(context);
    const probed = await probeAllReplicas({ ...context, endpoints, timeoutMs: Math.min(TIMEOUT_MS, context.timeoutMs) }, 'status');
    if (new Set(probed.flatMap(({ status }) => status?.clusterId ?? [])).size > 1) {
      throw new CliError('WRONGCLUSTER: the endpoints belong to different clusters; list the replicas of one cluster in --endpoints');
    }
    const servers = probed.flatMap(({ endpoint, status }) =>
      status === null ? [] : [{ replica: status.replica, endpoint, version: status.version, featureLevel: status.featureLevel }],
    );
    const notes =
      servers.length === 0
        ? [
            (await describeMistakes({ ...context, endpoints })) ??
              `no replica responded at ${endpoints.join(', ')}; \`grove status\` shows why`,
          ]
        : probed.filter(({ status }) => status === null).map((each) => `${replicaLabel(each)}: ${each.silence?.reason ?? 'no response'}`);
    return { servers, notes };
  } catch (error) {
    return { servers: [], notes: [formatError(error)] };
  }
}
