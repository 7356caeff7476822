import { ErrorCode, GroveError, type GroveClient } from '@grove/typescript';
import { withClient } from '../../client/session';
import { formatAcl, formatPermissions, parseAcl } from '../../input/acl-text';
import type { Context } from '../../client/context';
import { requireVisibleSubtree } from '../../client/policy-restriction';
import { withReader, type AtOption } from '../../client/znode-reader';
import { CliError, hasCode } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json, statTable, table } from '../../output/format';
import { locksOut } from './lockout';
import { walkTree } from '../../client/walk-tree';

/** Implements `grove acl get`, `acl set` and `whoami`. */

export async function getAcl(context: Context, path: string, options: AtOption & { readonly stat?: boolean }): Promise<void> {
  checkPath(path);
  const { acl, stat } = await withReader(context, { path, at: options.at, depth: 0 }, (reader) => reader.getAcl(path));
  const { terminal } = context;
  if (context.output === 'json') {
    const entries = acl.map(({ rights, identity }) => ({ ...identity, rights: formatPermissions(rights) }));
    terminal.out(json({ path, acl: entries, ...(options.stat === true ? { stat } : {}) }));
    return;
  }
  terminal.out(acl.map((entry) => `${formatAcl(entry)}\n`).join(''));
  if (options.stat === true) terminal.out(statTable(stat));
}

export async function setAcl(
  context: Context,
  path: string,
  text: string,
  options: {
    readonly version?: number;
    readonly recursive?: boolean;
    readonly stat?: boolean;
    readonly skipHidden?: boolean;
    readonly allowLockout?: boolean;
  },
): Promise<void> {
  checkPath(path);
  const acl = parseAcl(text);
  const { terminal } = context;
  await withClient(context, async (client) => {
    if (options.allowLockout !== true && locksOut(acl, await client.whoAmI(), context.auth)) {
      throw new CliError(
        `the ACL names none of your identities, so you would lose access to ${path}; add one (see \`grove whoami\`), or pass --allow-lockout`,
      );
    }
    if (options.recursive === true) {
      if ((options.version ?? -1) !== -1 && (await client.getAcl(path)).stat.aversion !== options.version)
        throw new GroveError(ErrorCode.BADVERSION, path);
      await requireVisibleSubtree(context, client, path, options.skipHidden);
      const changed = await setAclRecursively(client, path, acl, options.version);
      if (context.output === 'json') terminal.out(json({ path, changed }));
      return;
    }
    const { stat, zxid } = await client.setAcl(path, acl, options.version === undefined ? {} : { version: options.version });
    if (context.output === 'json') terminal.out(json({ path, zxid, stat }));
    else if (options.stat === true) terminal.out(statTable(stat));
  });
}

/**
 * Sets the ACL of a whole subtree and returns the number of znodes updated. Children are updated before their parents, because a parent's
 * new ACL may deny the caller access to its children. `version` is the expected ACL version of the root.
 */
async function setAclRecursively(client: GroveClient, path: string, acl: ReturnType<typeof parseAcl>, version = -1): Promise<number> {
  const paths: string[] = [];
  await walkTree(client, path, (found) => {
    if (found.path !== path) paths.push(found.path);
  });
  paths.sort((a, b) => b.length - a.length);
  let changed = paths.length + 1;
  const skipDeleted = (error: unknown): void => {
    if (!hasCode(error, ErrorCode.NONODE)) throw error;
    changed -= 1;
  };
  await Promise.all([...paths.map((each) => client.setAcl(each, acl).catch(skipDeleted)), client.setAcl(path, acl, { version })]);
  return changed;
}

export async function whoAmI(context: Context): Promise<void> {
  const identities = await withClient(context, (client) => client.whoAmI());
  if (context.output === 'json') context.terminal.out(json(identities));
  else context.terminal.out(table(identities.map(({ scheme, id }) => [scheme, id])));
}
