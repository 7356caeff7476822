import { withoutChroot } from '../client/chroot';
import type { Context } from '../client/context';
import type { GlobalOptions } from '../client/parse-options';
import { usageError } from '../errors/cli-error';

/**
 * What a command does under a chroot. A `relative` command takes and prints paths relative to the chroot. An `ignored` command runs as if
 * there were no chroot. Any other command is refused, with a reason that follows "because".
 */
export type ChrootRule = 'relative' | 'ignored' | { readonly refusal: string };

const RULES: readonly (readonly [ChrootRule, readonly string[]])[] = [
  ['relative', ['ls', 'tree', 'get', 'stat', 'exists', 'watch', 'count', 'ephemerals', 'sync']],
  ['relative', ['put', 'create', 'set', 'rm', 'cp', 'mv', 'multi', 'import', 'export']],
  ['relative', ['log', 'diff', 'restore', 'lock', 'elect', 'register', 'holders', 'sessions']],
  ['relative', ['acl get', 'acl set', 'quota set', 'quota remove', 'quota list']],
  ['relative', under('queue', ['show', 'put', 'dead list', 'dead retry', 'dead delete'])],
  ['relative', ['shell', 'cd', 'pwd', 'complete', 'delete', 'deleteall', 'getAcl', 'setAcl', 'getAllChildrenNumber', 'getEphemerals']],
  ['ignored', ['start', 'init', 'completion', 'version', 'whoami', 'status', 'check', 'leader', 'leader transfer', 'session close']],
  ['ignored', under('tls', ['init', 'host', 'client', 'renew', 'revoke', 'list', 'keep-secrets'])],
  ['ignored', under('member', ['list', 'add', 'remove', 'move', 'promote', 'demote', 'raise'])],
  ['ignored', ['history status', 'backup list', 'backup verify', 'backup drill', 'migrate check', 'migrate serve']],
  [{ refusal: 'the console shows and changes the whole tree' }, ['console']],
  [{ refusal: 'it reports the traffic of the whole tree' }, ['top']],
  [{ refusal: 'it deletes the history of the whole tree' }, ['history purge']],
  [{ refusal: 'a migration covers the whole tree' }, under('migrate', ['rehearse', 'run', 'verify', 'back', 'unfence'])],
  [{ refusal: 'a backup holds the whole tree, with full paths' }, under('backup', ['save', 'export', 'inspect', 'restore'])],
  [
    { refusal: 'the access policy covers the whole tree, with full paths' },
    [
      ...under('access', ['init', 'show', 'grant', 'deny', 'revoke', 'undeny', 'close', 'anonymous', 'apply', 'remove']),
      ...under('access', ['user add', 'user password', 'user remove', 'role add', 'role remove', 'team add']),
    ],
  ],
];

/** The rule of every command, by its name without `grove`. */
export const chrootRules: ReadonlyMap<string, ChrootRule> = new Map(
  RULES.flatMap(([rule, names]) => names.map((name) => [name, rule] as const)),
);

/** Returns the context in which the command `name` runs. Throws a usage error if the command cannot run under the context's chroot. */
export function applyChrootRule(name: string, context: Context, options: GlobalOptions): Context {
  const rule = chrootRules.get(name) ?? { refusal: 'it does not support one' };
  if (context.chroot === '/' || rule === 'relative') return context;
  if (rule === 'ignored') return withoutChroot(context);
  const remedy = [
    ...(options.endpoints.includes('/') ? [`--endpoints ${context.endpoints.join(',')}`] : []),
    ...(options.chroot === undefined ? [] : ['--chroot /']),
  ];
  throw usageError(
    `grove ${name} cannot run under the chroot ${context.chroot}, because ${rule.refusal}; to run it without a chroot, pass ${remedy.join(' ')}`,
  );
}

function under(parent: string, names: readonly string[]): string[] {
  return names.map((name) => `${parent} ${name}`);
}
