import type { Context } from '../client/context';
import { json, megabytes, table } from '../output/format';
import { colored } from '../output/piece';
import { assess } from './check/assess';
import { SEVERITIES, SEVERITY_COLORS } from './check/assessment';
import type { Finding, Setting } from './check/assessment';
import { surveyData } from './check/data-survey';
import { isReleasedForm, isSuspicion } from './check/released-form';
import { interruptibly } from './interruption';
import { listFences } from './source/fences';
import { Selection } from './source/selection';
import { loadState, withSource } from './source/source';
import type { SourceOptions } from './source/source';
import { counted, hexZxid } from './wording';

/** Implements `grove migrate check`. Returns 1 if something blocks the migration. */
export function checkMigration(context: Context, servers: readonly string[], options: SourceOptions): Promise<number> {
  const { terminal } = context;
  return interruptibly(terminal, (signal) =>
    withSource(context, servers, options, signal, async (source) => {
      const state = await loadState(context, source, false, signal);
      const survey = await surveyData(new Selection(state, false), terminal, signal);
      const { settings, findings: assessed } = await assess(source, state, survey);
      const findings = isReleasedForm(terminal) ? withSuspicionsAsWarnings(assessed) : assessed;
      const [placed] = await listFences(source);
      if (placed !== undefined) {
        const message = `${placed.server.files.label} is fenced for the Grove cluster ${placed.fence.clusterId}, so it cannot start or elect a leader. Unless Grove has taken over, run \`grove migrate unfence\``;
        findings.unshift({ severity: 'blocker', topic: 'fenced', message });
      }
      const blockers = findings.filter(({ severity }) => severity === 'blocker').length;
      const { znodes, sessions, kinds, dataBytes, largest, memoryBytes } = survey;
      if (context.output === 'json') {
        const data = { znodes, sessions, zxid: state.lastZxid, kinds, quotas: survey.quotas.size, dataBytes, largest, memoryBytes };
        terminal.out(json({ settings, findings, data, servers: state.servers }));
        return blockers === 0 ? 0 : 1;
      }
      terminal.out(
        `ZooKeeper has ${counted(znodes, 'znode')} with ${megabytes(dataBytes)} of data, and ${counted(sessions, 'session')}, at zxid ${hexZxid(state.lastZxid)}.\n`,
        '\nSettings for grove-replica:\n',
        table(settings.map((setting) => [`  ${argumentsOf(setting)}`, `# ${setting.reason}`])),
        '\n',
      );
      for (const { severity, topic, message } of findings)
        terminal.out(colored(SEVERITY_COLORS[severity], severity), ` [${topic}] ${message}\n`);
      terminal.out(
        blockers === 0 ? '\nNothing blocks the migration.\n' : `\nResolve ${counted(blockers, 'blocker')} before you migrate.\n`,
      );
      return blockers === 0 ? 0 : 1;
    }),
  );
}

function withSuspicionsAsWarnings(findings: readonly Finding[]): Finding[] {
  const asWarning = ({ topic, message }: Finding): Finding => ({
    severity: 'warning',
    topic,
    message: `${message}. This blocks a switch with --fence or at a terminal, unless it is run with --allow ${topic}`,
  });
  return findings
    .map((finding) => (isSuspicion(finding) ? asWarning(finding) : finding))
    .sort((one, other) => SEVERITIES.indexOf(one.severity) - SEVERITIES.indexOf(other.severity));
}

/** Quotes the value, so that the setting can be pasted into a shell. */
function argumentsOf({ flag, value }: Setting): string {
  if (value === null) return flag;
  return `${flag} ${/^[\w.,:=+/@-]+$/.test(value) ? value : `'${value.replaceAll("'", String.raw`'\''`)}'`}`;
}
