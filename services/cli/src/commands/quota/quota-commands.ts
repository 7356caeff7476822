import { InvalidArgumentError, type Command } from 'commander';
import { lazily, parsePositiveInteger, type ToAction } from '../declaration';

const listQuotas = lazily(async () => (await import('./quota.ts')).listQuotas);
const removeQuota = lazily(async () => (await import('./quota.ts')).removeQuota);
const setQuota = lazily(async () => (await import('./quota.ts')).setQuota);

export function addQuotaCommands(program: Command, toAction: ToAction): void {
  const quota = program.command('quota').description('limit the number of znodes and bytes in a subtree');
  quota
    .command('set <path>')
    .description('set limits on a subtree, including its root, and keep its other limits; the value none removes a limit')
    .option(
      '-N, --count <number>',
      'hard limit on the number of znodes; a create that would exceed it fails with QUOTAEXCEEDED',
      parseLimit,
    )
    .option(
      '-n, --count-soft <number>',
      'soft limit on the number of znodes; if it is exceeded, Grove logs a warning and updates a metric',
      parseLimit,
    )
    .option(
      '-B, --bytes <number>',
      'hard limit on the total data size, in bytes; a write that would exceed it fails with QUOTAEXCEEDED',
      parseBytes,
    )
    .option(
      '-b, --bytes-soft <number>',
      'soft limit on the total data size, in bytes; if it is exceeded, Grove logs a warning and updates a metric',
      parseBytes,
    )
    .option('--name <name>', 'label of the quota in the metrics, which need no credentials and so show no paths (default: unnamed)')
    .action(toAction(setQuota));
  quota.command('remove <path>').description('remove the quota of a subtree').action(toAction(removeQuota));
  quota
    .command('list [path]')
    .description('list quotas and usage for a path, its ancestors and its descendants (default: all quotas)')
    .action(toAction(listQuotas));
}

export function parseLimit(text: string): number {
  return text === 'none' ? -1 : parsePositiveInteger(text);
}

export function parseBytes(text: string): number {
  if (/^[\d.]+ ?[a-z]+$/i.test(text))
    throw new InvalidArgumentError('Expected a number of bytes without a unit, such as 10485760 for 10 MiB.');
  return parseLimit(text);
}
