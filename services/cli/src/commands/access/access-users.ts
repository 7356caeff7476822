import { randomBytes } from 'node:crypto';
import { changePolicy, newUser, readPolicy, type AccessPolicy, type AccessUser, type GroveClient } from '@grove/typescript';
import type { Context } from '../../client/context';
import { CliError, usageError } from '../../errors/cli-error';
import { json } from '../../output/format';
import { editPolicy, withPolicy } from '../../client/policy-edit';
import { bytesOfFile, textOfFile } from '../../input/text-file';

const PASSWORD_LENGTH_MIN = 16;

export interface PasswordOptions {
  readonly passwordFile?: string;
  readonly allowShortPassword?: boolean;
  readonly sasl?: boolean;
}

/**
 * Calls `store` with the password from --password-file, or with a generated password. A generated password is printed after it has been
 * stored.
 */
export async function withPassword(
  { terminal, output }: Context,
  name: string,
  { passwordFile: file, allowShortPassword }: PasswordOptions,
  store: (password: string) => Promise<void>,
): Promise<void> {
  if (file !== undefined) {
    const bytes = file === '-' ? await terminal.readStdin() : bytesOfFile('--password-file', file);
    const password = textOfFile(bytes, `--password-file: ${file}`).trim();
    if (password === '' || /[\r\n]/.test(password))
      throw usageError(`--password-file: ${file} must contain only the password, on one line`);
    if (password.length < PASSWORD_LENGTH_MIN && allowShortPassword !== true)
      throw usageError(
        `the password has fewer than ${PASSWORD_LENGTH_MIN} characters, and logins have no lockout; omit --password-file to generate one, or pass --allow-short-password`,
      );
    return store(password);
  }
  const password = randomBytes(16).toString('hex');
  await store(password);
  terminal.note(`The password for ${name} is shown only once. Authenticate with GROVE_AUTH=password:${name}:PASSWORD`);
  terminal.out(output === 'json' ? json({ name, password }) : `${password}\n`);
}

export function addUser(context: Context, name: string, options: PasswordOptions): Promise<void> {
  return withPassword(context, name, options, (password) =>
    withPolicy(context, async (client) => {
      const user = await newUser(name, password, options);
      await changePolicy(client, (policy) => {
        if (policy.users.some((each) => each.name === name))
          throw new CliError(`user ${name} already exists; to change the password, use \`grove access user password\``);
        return { ...policy, users: [...policy.users, user] };
      });
    }),
  );
}

export function setPassword(context: Context, name: string, options: PasswordOptions & { readonly keepSessions?: boolean }): Promise<void> {
  return withPassword(context, name, options, (password) =>
    withPolicy(context, async (client) => {
      const hadSasl = userOf((await readPolicy(client)).policy, name).sasl !== undefined;
      const user = await newUser(name, password, { sasl: options.sasl ?? hadSasl });
      await changeUser(client, name, ({ id }) => (options.keepSessions === true ? { ...user, id } : user));
    }),
  );
}

/** Replaces a user of the policy. A new ID ends all of the user's logins, which may include the client's own. */
export async function changeUser(client: GroveClient, name: string, change: (user: AccessUser) => AccessUser): Promise<void> {
  const isOwn = (await client.whoAmI()).some((identity) => identity.scheme === 'user' && identity.id === name);
  try {
    await changePolicy(client, (policy) => {
      const before = userOf(policy, name);
      return { ...policy, users: policy.users.map((each) => (each === before ? change(before) : each)) };
    });
  } catch (error) {
    if (!isOwn || client.state !== 'AUTH_FAILED') throw error;
  }
}

export function removeUser(context: Context, name: string): Promise<void> {
  const isOther = (identity: string): boolean => identity !== `user:${name}` && identity !== `sasl:${name}`;
  return editPolicy(context, (policy) => {
    const user = userOf(policy, name);
    return {
      users: policy.users.filter((each) => each !== user),
      roles: policy.roles.map((role) => ({ ...role, members: role.members.filter(isOther) })),
      rules: policy.rules.filter(({ who }) => isOther(who)),
    };
  });
}

function userOf({ users }: AccessPolicy, name: string): AccessUser {
  const user = users.find((each) => each.name === name);
  if (user === undefined) throw new CliError(`user ${name} does not exist; list the users with \`grove access show\``);
  return user;
}
