import { ADMIN_ROLE, rightNames, type AccessRule, type RightName } from '@grove/access-policy';
import { identityMistake } from '@grove/access-policy/policy-mistakes';
import type { Context } from '../../client/context';
import { editPolicy, editRules } from '../../client/policy-edit';
import { withClient } from '../../client/session';
import { CliError, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { commandLine } from '../../output/command-line';

type Effect = 'allow' | 'deny';

/** The permissions that one identity is granted or denied at one path. */
interface RulePart {
  readonly path: string;
  readonly who: string;
  readonly effect: Effect;
  readonly rights: readonly RightName[];
}

export function grant(context: Context, path: string, identity: string, text: string): Promise<void> {
  const part = parsePart('allow', path, identity, text);
  return editRules(context, ({ rules }) => ({ rules: withPermissions(rules, part) }));
}

export async function deny(context: Context, path: string, identity: string, text = 'all'): Promise<void> {
  const part = parsePart('deny', path, identity, text);
  await editRules(context, ({ rules }) => ({ rules: withPermissions(rules, part) }));
  if (context.terminal.showsHints && (await withClient(context, (client) => client.exists(path))) === null)
    context.terminal.hint(`${path} does not exist yet; the denial applies to it from its creation`);
}

export const revoke = ruleRemover('allow');
export const undeny = ruleRemover('deny');

function ruleRemover(effect: Effect) {
  return (context: Context, path: string, identity: string, text = 'all'): Promise<void> => {
    const part = parsePart(effect, path, identity, text);
    return editPolicy(context, ({ rules }) => {
      const has = (kind: Effect): boolean =>
        rules.some((rule) => rule.path === path && rule.who === identity && part.rights.some((right) => rule[kind]?.includes(right)));
      if (has(effect)) return { rules: withoutPermissions(rules, part) };
      if (effect === 'deny')
        throw new CliError(`no rule at ${path} denies these permissions to ${identity}; list the rules with \`grove access show\``);
      const remedy = has('deny')
        ? 'they are denied there, and only `grove access undeny` lifts a denial'
        : 'to override a grant that is inherited from a parent path or a role, use `grove access deny`';
      throw new CliError(`no rule at ${path} grants these permissions to ${identity}; ${remedy}`);
    });
  };
}

function withPermissions(rules: readonly AccessRule[], { path, who, effect, rights }: RulePart): AccessRule[] {
  const before = rules.find((rule) => rule.path === path && rule.who === who);
  const joined = rightNames.filter((right) => rights.includes(right) || before?.[effect]?.includes(right));
  return [...rules.filter((rule) => rule !== before), { ...before, path, who, [effect]: joined }];
}

/** Drops a rule that becomes empty. */
export function withoutPermissions(rules: readonly AccessRule[], { path, who, effect, rights }: RulePart): AccessRule[] {
  return rules.flatMap((rule) => {
    if (rule.path !== path || rule.who !== who) return [rule];
    const left = (kind: Effect): RightName[] => (rule[kind] ?? []).filter((right) => kind !== effect || !rights.includes(right));
    const [allow, deny] = [left('allow'), left('deny')];
    return allow.length + deny.length === 0 ? [] : [{ path, who, ...(allow.length > 0 && { allow }), ...(deny.length > 0 && { deny }) }];
  });
}

export function addToRole(context: Context, name: string, members: readonly string[]): Promise<void> {
  members.forEach(checkIdentity);
  return editPolicy(context, ({ roles }) => {
    const before = roles.find((role) => role.name === name);
    return {
      roles: [...roles.filter((role) => role !== before), { name, members: [...new Set([...(before?.members ?? []), ...members])] }],
    };
  });
}

/** Removes members, or the whole role. The role's denials become rules of the former members, so that none of them gains access. */
export async function removeFromRole(context: Context, name: string, members: readonly string[]): Promise<void> {
  let kept: RulePart[] = [];
  await editPolicy(context, ({ roles, rules }) => {
    const role = roles.find((each) => each.name === name);
    if (role === undefined) throw new CliError(`role ${name} does not exist; list the roles with \`grove access show\``);
    const nonMember = members.find((member) => !role.members.includes(member));
    if (nonMember !== undefined) throw new CliError(`${nonMember} is not a member of ${name}`);
    const isWhole = members.length === 0;
    const admins = roles.find((each) => each.name === ADMIN_ROLE)?.members ?? [];
    // A denial for an administrator, or for an identity that no client can have, has no effect and would be refused.
    const restricted = (isWhole ? role.members : members).filter((who) => !admins.includes(who) && identityMistake(who) === null);
    const own = new Set(rules.filter(({ who }) => who === `role:${name}`));
    kept = [...own].flatMap(({ path, deny: rights = [] }) =>
      rights.length === 0 ? [] : restricted.map((who): RulePart => ({ path, who, effect: 'deny', rights })),
    );
    const left = isWhole ? [] : [{ name, members: role.members.filter((member) => !members.includes(member)) }];
    return {
      roles: [...roles.filter((each) => each !== role), ...left],
      rules: kept.reduce(withPermissions, isWhole ? rules.filter((rule) => !own.has(rule)) : rules),
    };
  });
  for (const { path, who, rights } of kept)
    context.terminal.note(
      `${who} keeps the role's denial at ${path}; to lift it, run \`${commandLine(['grove', 'access', 'undeny', path, who, rights.join()])}\``,
    );
}

function parsePart(effect: Effect, path: string, who: string, permissions: string): RulePart {
  checkPath(path);
  checkIdentity(who);
  return { path, who, effect, rights: parsePermissions(permissions) };
}

function checkIdentity(identity: string): void {
  if (!identity.includes(':'))
    throw usageError(`"${identity}" needs a scheme, for example user:${identity} or role:${identity}; see grove access --help`);
}

function parsePermissions(text: string): RightName[] {
  return text.split(',').flatMap((word) => {
    const permissions = rightNames.filter((right) => ['all', right].includes(word.trim().toLowerCase()));
    if (permissions.length === 0)
      throw usageError(`unknown permission "${word}"; expected a comma-separated list of ${rightNames.join(', ')}, or all`);
    return permissions;
  });
}
