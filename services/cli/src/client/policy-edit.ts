import { ErrorCode, GroveError, changePolicy, type AccessPolicy, type GroveClient } from '@grove/client';
import { inParallel } from '@grove/subtree';
import { parentOf, type AccessRule } from '@grove/wire';
import { withClient, type Context } from './context';
import { CliError } from '../errors/cli-error';
import { commandLine } from '../output/command-line';

const READS_AT_A_TIME = 128;

const explanations: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NONODE, 'this cluster has no access policy; create one with `grove access init`'],
  [
    ErrorCode.NOAUTH,
    'only administrators can view or change the access policy; authenticate with --auth password:USER:PASSWORD or GROVE_AUTH',
  ],
  [ErrorCode.DATATOOLARGE, 'the policy would exceed the znode size limit (1 MiB by default); use roles and groups to shorten it'],
]);

/** Runs `work` in a session and translates znode errors into messages about the access policy. */
export function withPolicy<T>(
  context: Context,
  work: (client: GroveClient) => Promise<T>,
  own: ReadonlyMap<number, string> = new Map(),
): Promise<T> {
  return withClient(context, work).catch((error: unknown) => {
    if (!(error instanceof GroveError)) throw error;
    const explanation = own.get(error.code) ?? explanations.get(error.code);
    if (explanation !== undefined) throw new CliError(explanation);
    throw error.code === ErrorCode.BADARGUMENTS ? new CliError(`${error.message} (nothing was changed; see grove access --help)`) : error;
  });
}

/** Updates the policy with the fields that `change` returns. Warns about new rules whose paths do not exist yet. */
export function editPolicy(context: Context, change: (policy: AccessPolicy) => Partial<AccessPolicy>): Promise<void> {
  return withPolicy(context, async (client) => {
    let newRules: readonly AccessRule[] = [];
    let rules: readonly AccessRule[] = [];
    await changePolicy(client, (before) => {
      const after = { ...before, ...change(before) };
      const known = new Set(before.rules.map((rule) => JSON.stringify(rule)));
      rules = after.rules;
      newRules = rules.filter((rule) => !known.has(JSON.stringify(rule)));
      return after;
    });
    for (const warning of await missingParents(client, newRules, rules)) context.terminal.note(`warning: ${warning}`);
    if (!context.terminal.showsHints) return;
    for (const path of await missing(
      client,
      newRules.flatMap((rule) => (rule.deny === undefined ? [] : rule.path)),
    ))
      context.terminal.hint(`${path} does not exist yet. If the path is misspelled, its denial protects nothing.`);
  });
}

async function missing(client: GroveClient, paths: readonly string[]): Promise<string[]> {
  const found: string[] = [];
  await inParallel([...new Set(paths)], READS_AT_A_TIME, async (path) => {
    // The change may have removed the caller's own permissions.
    if ((await client.exists(path).catch(() => undefined)) === null) found.push(path);
  });
  return found.sort();
}

/** Describes the grants whose grantee cannot create the granted path, because it may not create the missing parent. */
async function missingParents(client: GroveClient, grants: readonly AccessRule[], rules: readonly AccessRule[]): Promise<string[]> {
  const allowsCreate = ({ allow }: AccessRule): boolean => allow?.includes('create') === true;
  const creators = new Set(rules.filter(allowsCreate).map(({ who, path }) => `${who}\n${path}`));
  const mayCreate = (who: string, path: string): boolean =>
    creators.has(`${who}\n${path}`) || (path !== '/' && mayCreate(who, parentOf(path)));
  const needingParents = grants.filter((rule) => allowsCreate(rule) && !mayCreate(rule.who, parentOf(rule.path)));
  const parents = await missing(
    client,
    needingParents.map(({ path }) => parentOf(path)),
  );
  return parents.map(
    (parent) =>
      `${parent} does not exist, and a grant below it does not allow creating it; create it with \`${commandLine(['grove', 'create', '-p', parent])}\``,
  );
}
