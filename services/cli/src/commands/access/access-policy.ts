import { ErrorCode, changePolicy, createPolicy, newUser, readPolicy, type AccessPolicy, type GroveClient } from '@grove/typescript';
import { ADMIN_ROLE, POLICY_PATH, validatePolicy, rightNames } from '@grove/access-policy';
import type { Context } from '../../client/context';
import { CliError, hasCode, usageError } from '../../errors/cli-error';
import { bytesOfFile } from '../../input/text-file';
import { json, table } from '../../output/format';
import { parseJsonFile } from '../../input/json-file';
import { editPolicy, editRules, withPolicy } from '../../client/policy-edit';
import { withoutPermissions } from './access-rules';
import { withPassword, type PasswordOptions } from './access-users';

const ANYONE = 'world:anyone';

const initFailures: ReadonlyMap<number, string> = new Map([
  [
    ErrorCode.NOAUTH,
    'only the superuser can create the first administrator. If you passed --auth, check its user name and password. Otherwise start the replicas with GROVE_SUPERUSER_DIGEST="super:$(printf super:SECRET | ' +
      'openssl dgst -binary -sha1 | openssl base64)", and pass --auth digest:super:SECRET to this command',
  ],
  [ErrorCode.NONODE, `${POLICY_PATH} exists, but is not an access policy; delete the znode and try again`],
]);

export async function initAccess(
  context: Context,
  administrator = ADMIN_ROLE,
  options: PasswordOptions & { readonly open?: boolean } = {},
): Promise<void> {
  const name = administrator.replace(/^user:/, '');
  const isOpen = options.open === true;
  const member = name.includes(':') ? name : `user:${name}`;
  const create = (password?: string): Promise<void> =>
    withPolicy(
      context,
      async (client) => {
        const policy: AccessPolicy = {
          anonymous: isOpen,
          users: password === undefined ? [] : [await newUser(name, password)],
          roles: [{ name: ADMIN_ROLE, members: [member] }],
          rules: isOpen ? [{ path: '/', who: ANYONE, allow: rightNames }] : [],
        };
        await createPolicy(client, policy).catch((error: unknown) => {
          if (!hasCode(error, ErrorCode.NODEEXISTS)) throw error;
          return changePolicy(client, (before) => ({ ...before, ...policy, roles: withAdministrator(before, member) }));
        });
      },
      initFailures,
    );
  await (name.includes(':') ? create() : withPassword(context, name, options, create));
  context.terminal.note(
    isOpen
      ? 'The tree is still open to all clients. Grant the permissions that your clients need, then run `grove access close`.'
      : 'Only administrators have access now. Admit other clients with `grove access grant`.',
  );
}

/** Adds an administrator to the roles of a policy that has no users or rules yet, such as the one that `grove init` creates. */
function withAdministrator({ users, roles, rules }: AccessPolicy, member: string): AccessPolicy['roles'] {
  if (users.length + rules.length > 0)
    throw new CliError(
      `the access policy already exists; view it with \`grove access show\`, and add an administrator with \`grove access user add\` and \`grove access role add ${ADMIN_ROLE}\``,
    );
  const admin = roles.find(({ name }) => name === ADMIN_ROLE);
  return [{ name: ADMIN_ROLE, members: [...new Set([...(admin?.members ?? []), member])] }, ...roles.filter((role) => role !== admin)];
}

export async function showPolicy(context: Context): Promise<void> {
  const { terminal } = context;
  const policy = await withPolicy(context, (client) =>
    readPolicy(client).then(
      (read) => read.policy,
      (error: unknown) => (hasCode(error, ErrorCode.NOAUTH) ? showOwnRules(context, client, error) : Promise.reject(error as Error)),
    ),
  );
  if (policy === undefined) return;
  const users = policy.users.map(({ name, sasl }) => ({ name, sasl: sasl !== undefined }));
  const rules = policy.rules.toSorted((one, other) => one.path.localeCompare(other.path));
  if (context.output === 'json') {
    terminal.out(json({ ...policy, users, rules }));
    return;
  }
  terminal.out(`Anonymous clients are ${policy.anonymous ? 'allowed' : 'rejected'}.\n`);
  for (const rows of [
    [['USER', 'AUTHENTICATION'], ...users.map(({ name, sasl }) => [name, sasl ? 'password, SASL' : 'password'])],
    [
      ['ROLE', 'MEMBER'],
      ...policy.roles.flatMap(({ name, members }) => (members.length === 0 ? ['-'] : members).map((member) => [name, member])),
    ],
    ruleRows(rules),
  ]) {
    terminal.out('\n');
    terminal.out(table(rows));
  }
}

/** The JSON has a field that a policy lacks, so that `grove access apply` cannot replace the policy with this part of it. */
async function showOwnRules({ terminal, output }: Context, client: GroveClient, refusal: unknown): Promise<undefined> {
  const call = { method: 'ListRules', path: '', fields: () => ({}), signal: undefined, isWrite: false } as const;
  const [{ rules }] = await client.streamCalls.all(call).catch(() => Promise.reject(refusal as Error));
  const sorted = rules.toSorted((one, other) => one.path.localeCompare(other.path));
  terminal.out(output === 'json' ? json({ partial: true, rules: sorted }) : table(ruleRows(sorted)));
  terminal.note('grove: you are not an administrator, so this shows only the rules at the paths that you may read');
}

function ruleRows(
  rules: readonly Readonly<{ path: string; who: string; allow?: readonly string[]; deny?: readonly string[] }>[],
): string[][] {
  const rows = rules.map(({ path, who, allow = [], deny = [] }) => [path, who, allow.join() || '-', deny.join() || '-']);
  return [['PATH', 'IDENTITY', 'ALLOW', 'DENY'], ...rows];
}

export async function applyPolicy(context: Context, file: string): Promise<void> {
  const value = parseJsonFile(file === '-' ? await context.terminal.readStdin() : bytesOfFile('the policy', file), file);
  const parsed = validatePolicy(typeof value === 'object' ? { ...value, users: [], revoked: undefined } : value);
  if (typeof parsed === 'string') throw usageError(`${file}: ${parsed}`);
  const listed = userNamesIn(value, file);
  const change = ({ users }: AccessPolicy): AccessPolicy => {
    const absent = listed.filter((name) => !users.some((user) => user.name === name)).join(', ');
    if (absent !== '')
      throw new CliError(
        `${file} lists users that do not exist, so nothing was changed: ${absent}; add them with \`grove access user add\`, or remove them from the file`,
      );
    return { ...parsed, users };
  };
  await editRules(context, change);
}

/**
 * Returns the names of the users that a policy file lists. A file can list users if, for example, it was saved from `grove access show
 * --json`. Applying the file never changes any user, so the names are used only to report users that do not exist.
 */
function userNamesIn(policy: unknown, file: string): string[] {
  const users = (policy as { readonly users?: unknown }).users ?? [];
  const names = Array.isArray(users) ? users.map((user: { readonly name?: unknown } | null) => user?.name) : [null];
  if (names.every((name) => typeof name === 'string')) return names;
  throw usageError(`${file}: "users" must be a list of objects with a "name"; manage users with \`grove access user\``);
}

export function closeAccess(context: Context): Promise<void> {
  return editPolicy(context, ({ rules }) => ({
    anonymous: false,
    rules: withoutPermissions(rules, { path: '/', who: ANYONE, effect: 'allow', rights: rightNames }),
  }));
}

export function setAnonymous(context: Context, served: 'on' | 'off'): Promise<void> {
  return editPolicy(context, () => ({ anonymous: served === 'on' }));
}

export async function removePolicy(context: Context, { force }: { readonly force?: boolean }): Promise<void> {
  if (force !== true)
    throw usageError(
      'this opens the cluster to every client, including denied and revoked ones, and leaves only znode ACLs in effect; add --force to confirm',
    );
  await withPolicy(context, async (client) => client.delete(POLICY_PATH, { version: (await readPolicy(client)).version }));
}
