import { checkEnsemble, counted, hexZxid, type Setting, type SourceOptions } from '@grove/migration';
import type { Context } from '../../client/context';
import { json, megabytes, table } from '../../output/format';
import { withMigration } from './migration-context';
import { printFinding } from './run-output';

/** Implements `grove migrate check`. Returns 1 if something blocks the migration. */
export async function check(context: Context, servers: readonly string[], options: SourceOptions): Promise<number> {
  const { terminal } = context;
  const result = await withMigration(context, (migration) => checkEnsemble(migration, servers, options));
  const { settings, findings, survey, zxid } = result;
  const blockers = findings.filter(({ severity }) => severity === 'blocker').length;
  const { znodes, sessions, kinds, dataBytes, largest, memoryBytes } = survey;
  if (context.output === 'json') {
    const data = { znodes, sessions, zxid, kinds, quotas: survey.quotas.size, dataBytes, largest, memoryBytes };
    terminal.out(json({ settings, findings, data, servers: result.servers }));
    return blockers === 0 ? 0 : 1;
  }
  terminal.out(
    `ZooKeeper has ${counted(znodes, 'znode')} with ${megabytes(dataBytes)} of data, and ${counted(sessions, 'session')}, at zxid ${hexZxid(zxid)}.\n`,
    '\nSettings for grove-replica:\n',
    table(settings.map((setting) => [`  ${argumentsOf(setting)}`, `# ${setting.reason}`])),
    '\n',
  );
  for (const finding of findings) printFinding(context, finding);
  terminal.out(blockers === 0 ? '\nNothing blocks the migration.\n' : `\nResolve ${counted(blockers, 'blocker')} before you migrate.\n`);
  return blockers === 0 ? 0 : 1;
}

/** Quotes the value, so that the setting can be pasted into a shell. */
function argumentsOf({ flag, value }: Setting): string {
  if (value === null) return flag;
  return `${flag} ${/^[\w.,:=+/@-]+$/.test(value) ? value : `'${value.replaceAll("'", String.raw`'\''`)}'`}`;
}
