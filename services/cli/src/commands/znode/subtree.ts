import { ErrorCode } from '@grove/typescript';
import type { Context } from '../../client/context';
import { withClient } from '../../client/session';
import { checkPath } from '../../input/znode-path';
import { json, table } from '../../output/format';
import { warnIfPartial } from '../../client/policy-restriction';
import { hasCode } from '../../errors/cli-error';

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
 * would be useless, because that session has none. Returns exit code 1 if part of the subtree is unreadable.
 */
export async function listEphemerals(context: Context, path = '/', options: { readonly session?: number }): Promise<number> {
  checkPath(path);
  const found: { path: string; session: number }[] = [];
  const hidden: string[] = [];
  await withClient(context, async (client) => {
    // A subtree's pages have no error for a missing root or for a znode whose ACL hides its children, unlike a listing.
    const checkListable = (each: string): Promise<unknown> => client.getChildrenPages(each, { pageSize: 1 }).next();
    await checkListable(path);
    for await (const { nodes, unreadable } of client.getSubtreePages(path, { withData: false, ephemeralOnly: true })) {
      for (const { path: each, stat } of nodes) {
        const session = stat.ownerSessionId;
        if ((options.session ?? session) === session) found.push({ path: each, session });
      }
      for (const each of unreadable) {
        await checkListable(each).catch((error: unknown) => {
          if (hasCode(error, ErrorCode.NOAUTH)) hidden.push(each);
          else if (!hasCode(error, ErrorCode.NONODE)) throw error;
        });
      }
    }
    await warnIfPartial(context, client, path);
  });
  found.sort((a, b) => (a.path < b.path ? -1 : 1));
  if (context.output === 'json') context.terminal.out(json(found));
  else context.terminal.out(table(found.map((each) => [String(each.session), each.path])));
  if (hidden.length === 0) return 0;
  context.terminal.note(
    `grove: NOAUTH: the list is incomplete (unreadable znodes: ${hidden.length}, such as ${hidden[0]}); authenticate with --auth to see all of it`,
  );
  return 1;
}
