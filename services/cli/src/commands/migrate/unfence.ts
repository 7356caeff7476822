import { counted, unfenceServers, type UnfenceOptions } from '@grove/migration';
import type { Context } from '../../client/context';
import { json } from '../../output/format';
import { withMigration } from './migration-context';

/** Implements `grove migrate unfence`. */
export async function unfence(context: Context, servers: readonly string[], options: UnfenceOptions): Promise<void> {
  const { terminal } = context;
  const unfenced = await withMigration(context, (migration) => unfenceServers(migration, servers, options));
  if (context.output === 'json') terminal.out(json({ unfenced }));
  else if (unfenced.length === 0) terminal.out('None of these servers is fenced.\n');
  else terminal.out(`Unfenced ${counted(unfenced.length, 'server')}. ZooKeeper can be started.\n`);
}
