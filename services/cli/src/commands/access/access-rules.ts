import { rightNames, type AccessRule, type RightName } from '@grove/wire';
import { checkPath, type Context } from '../../client/context';
import { CliError, usageError } from '../../errors/cli-error';
import { editPolicy, type RuleOptions } from '../../client/policy-edit';

export const grant = ruleAdder('allow');
export const deny = ruleAdder('deny');

function ruleAdder(effect: 'allow' | 'deny') {
  return (context: Context, path: string, identity: string, text = 'all', options: RuleOptions = {}): Promise<void> => {
    checkPath(path);
    checkIdentity(identity);
    const permissions = parsePermissions(text);
    return editPolicy(
      context,
      ({ rules }) => {
        const before = rules.find((rule) => rule.path === path && rule.who === identity);
        const joined = rightNames.filter((right) => permissions.includes(right) || before?.[effect]?.includes(right));
        return { rules: [...rules.filter((rule) => rule !== before), { ...before, path, who: identity, [effect]: joined }] };
      },
      options,
    );
  };
}

export function revoke(context: Context, path: string, identity: string, text = 'all'): Promise<void> {
  const permissions = parsePermissions(text);
  return editPolicy(context, ({ rules }) => {
    const left = withoutRights(rules, checkPath(path), identity, permissions, permissions);
    const count = (all: readonly AccessRule[]): number => all.flatMap(({ allow = [], deny = [] }) => [...allow, ...deny]).length;
    if (count(left) === count(rules)) {
      throw new CliError(
        `no rule at ${path} has these permissions for ${identity}; to override a grant that is inherited from a parent path or a role, use \`grove access deny\``,
      );
    }
    return { rules: left };
  });
}

/** Removes permissions from a rule, and drops the rule if it becomes empty. */
export function withoutRights(
  rules: readonly AccessRule[],
  path: string,
  identity: string,
  allowed: readonly RightName[],
  denied: readonly RightName[],
): AccessRule[] {
  return rules.flatMap((rule) => {
    if (rule.path !== path || rule.who !== identity) return [rule];
    const allow = (rule.allow ?? []).filter((right) => !allowed.includes(right));
    const deny = (rule.deny ?? []).filter((right) => !denied.includes(right));
    return allow.length + deny.length === 0
      ? []
      : [{ path, who: identity, ...(allow.length > 0 && { allow }), ...(deny.length > 0 && { deny }) }];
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

export function removeFromRole(context: Context, name: string, members: readonly string[]): Promise<void> {
  return editPolicy(context, ({ roles, rules }) => {
    const role = roles.find((each) => each.name === name);
    if (role === undefined) throw new CliError(`role ${name} does not exist; list the roles with \`grove access show\``);
    const nonMember = members.find((member) => !role.members.includes(member));
    if (nonMember !== undefined) throw new CliError(`${nonMember} is not a member of ${name}`);
    const others = roles.filter((each) => each !== role);
    if (members.length === 0) return { roles: others, rules: rules.filter(({ who }) => who !== `role:${name}`) };
    return { roles: [...others, { name, members: role.members.filter((member) => !members.includes(member)) }] };
  });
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
