import type { QuotaUse } from '@grove/client';
import { checkPath, withClient } from '../../client/context';
import type { Context } from '../../client/context';
import { usageError } from '../../errors/cli-error';
import { json, table } from '../../output/format';

/** Implements the `grove quota` subcommands. A quota covers a subtree, including its root. */

export async function setQuota(
  context: Context,
  path: string,
  options: { readonly count?: number; readonly countSoft?: number; readonly bytes?: number; readonly bytesSoft?: number },
): Promise<void> {
  checkPath(path);
  const { count = -1, countSoft = -1, bytes = -1, bytesSoft = -1 } = options;
  const quota = { countHard: count, countSoft, bytesHard: bytes, bytesSoft };
  if (Object.values(quota).every((limit) => limit < 0))
    throw usageError('specify at least one limit: --count, --count-soft, --bytes or --bytes-soft');
  if ((count > 0 && countSoft > count) || (bytes > 0 && bytesSoft > bytes))
    throw usageError('a soft limit above its hard limit would never warn; set it below the hard limit');
  const { zxid } = await withClient(context, (client) => client.setQuota(path, quota));
  if (context.output === 'json') context.terminal.out(json({ path, quota, zxid }));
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
