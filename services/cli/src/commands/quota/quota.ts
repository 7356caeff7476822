import { ErrorCode, type QuotaUse } from '@grove/typescript';
import { KEEP_LIMIT, QUOTA_NAME, quotaNamePath, type Quota } from '@grove/wire';
import { fullPath, withoutChroot } from '../../client/chroot';
import type { Context } from '../../client/context';
import { withClient } from '../../client/session';
import { CliError, hasCode, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json, table } from '../../output/format';

/** Implements the `grove quota` subcommands. A quota covers a subtree, including its root. */

export async function setQuota(
  context: Context,
  path: string,
  { name, ...options }: Readonly<{ count?: number; countSoft?: number; bytes?: number; bytesSoft?: number; name?: string }>,
): Promise<void> {
  checkPath(path);
  const { count = KEEP_LIMIT, countSoft = KEEP_LIMIT, bytes = KEEP_LIMIT, bytesSoft = KEEP_LIMIT } = options;
  const limits = { countHard: count, countSoft, bytesHard: bytes, bytesSoft };
  const named = Object.fromEntries(Object.entries(limits).filter(([, limit]) => limit !== KEEP_LIMIT));
  if (name !== undefined) checkQuotaName(name);
  if (name !== undefined && Object.keys(named).length === 0) return nameQuota(context, path, name);
  if (Object.keys(named).length === 0) throw usageError('specify at least one limit: --count, --count-soft, --bytes or --bytes-soft');
  if ((count > 0 && countSoft > count) || (bytes > 0 && bytesSoft > bytes))
    throw usageError('a soft limit above its hard limit would never warn; set it below the hard limit');
  await withClient(context, async (client) => {
    const current = async (): Promise<Quota | undefined> =>
      (await client.listQuotas(path, { consistency: 'linearizable' })).find((use) => use.path === path)?.quota;
    const { zxid } = await client.setQuota(path, limits).catch(async (error: unknown) => {
      if (!hasCode(error, ErrorCode.BADARGUMENTS)) throw error;
      // Below feature level 9, the cluster refuses KEEP_LIMIT. Any other cause recurs.
      const merged = { ...(await current()), ...named };
      if (Object.values(merged).every((limit) => limit < 0))
        throw new CliError(`the quota of ${path} would have no limit left; use \`grove quota remove\``);
      return client.setQuota(path, merged);
    });
    if (name !== undefined) await nameQuota({ ...context, output: 'table' }, path, name);
    if (context.output === 'json') context.terminal.out(json({ path, quota: await current(), zxid }));
  });
}

export function checkQuotaName(name: string): void {
  if (!QUOTA_NAME.test(name)) throw usageError(`${name} is not a valid name; use up to 64 letters, digits and the characters _ . -`);
}

async function nameQuota(context: Context, path: string, name: string): Promise<void> {
  const root = fullPath(context, path);
  const { zxid } = await withClient(withoutChroot(context), async (client) => {
    const quotas = await client.listQuotas(root, { consistency: 'linearizable' });
    if (!quotas.some((use) => use.path === root)) throw new CliError(`${path} has no quota; add a limit, such as --count`);
    return client.setData(quotaNamePath(root), name);
  });
  if (context.output === 'json') context.terminal.out(json({ path, name, zxid }));
}

export async function removeQuota(context: Context, path: string): Promise<void> {
  checkPath(path);
  const { zxid } = await withClient(context, (client) => client.removeQuota(path));
  if (context.output === 'json') context.terminal.out(json({ path, zxid }));
}

export async function listQuotas(context: Context, path = '/'): Promise<void> {
  checkPath(path);
  const quotas = await withClient(context, (client) => client.listQuotas(path));
  if (context.output === 'json') {
    context.terminal.out(json(quotas));
    return;
  }
  const head = ['PATH', 'ZNODES', 'SOFT', 'HARD', 'BYTES', 'SOFT', 'HARD'];
  if (quotas.length > 0) context.terminal.out(table([head, ...quotas.map(row)]));
}

function row({ path, quota, count, bytes }: QuotaUse): string[] {
  const limit = (value: number): string => (value < 0 ? '-' : String(value));
  return [
    path,
    String(count),
    limit(quota.countSoft),
    limit(quota.countHard),
    String(bytes),
    limit(quota.bytesSoft),
    limit(quota.bytesHard),
  ];
}
