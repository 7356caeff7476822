import { ErrorCode, type QuotaUse } from '@grove/typescript';
import { KEEP_LIMIT, type Quota } from '@grove/wire';
import type { Context } from '../../client/context';
import { withClient } from '../../client/session';
import { CliError, hasCode, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json, table } from '../../output/format';

/** Implements the `grove quota` subcommands. A quota covers a subtree, including its root. */

export async function setQuota(
  context: Context,
  path: string,
  options: { readonly count?: number; readonly countSoft?: number; readonly bytes?: number; readonly bytesSoft?: number },
): Promise<void> {
  checkPath(path);
  const { count = KEEP_LIMIT, countSoft = KEEP_LIMIT, bytes = KEEP_LIMIT, bytesSoft = KEEP_LIMIT } = options;
  const limits = { countHard: count, countSoft, bytesHard: bytes, bytesSoft };
  const named = Object.fromEntries(Object.entries(limits).filter(([, limit]) => limit !== KEEP_LIMIT));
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
    if (context.output === 'json') context.terminal.out(json({ path, quota: await current(), zxid }));
  });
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
