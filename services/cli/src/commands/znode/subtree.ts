import { checkPath, withClient } from '../../client/context';
import type { Context } from '../../client/context';
import { json, table } from '../../output/format';
import { warnIfPartial } from '../../client/policy-restriction';
import { walkTree } from '../../client/walk-tree';

/** Implements `grove count` and `ephemerals`. */

export async function countDescendants(context: Context, path: string): Promise<void> {
  checkPath(path);
  const { count } = await withClient(context, async (client) => {
    const counted = await client.getAllChildrenNumber(path);
    await warnIfPartial(context, client, path);
    return counted;
  });
  context.terminal.out(context.output === 'json' ? json({ path, count }) : `${count}\n`);
}

/**
 * Lists the ephemeral znodes of all sessions, or only those of `options.session`. Listing the ephemeral znodes of the command's own session
 * would be useless, because that session has none.
 */
export async function listEphemerals(context: Context, path = '/', options: { readonly session?: number }): Promise<void> {
  checkPath(path);
  const found: { path: string; session: number }[] = [];
  await withClient(context, async (client) => {
    await walkTree(client, path, ({ path: each, stat }) => {
      const session = stat.ownerSessionId;
      if (stat.kind === 'ephemeral' && (options.session ?? session) === session) found.push({ path: each, session });
    });
    await warnIfPartial(context, client, path);
  });
  found.sort((a, b) => (a.path < b.path ? -1 : 1));
  if (context.output === 'json') context.terminal.out(json(found));
  else context.terminal.out(table(found.map((each) => [String(each.session), each.path])));
}
