import { ErrorCode, GroveError, changePolicy, readPolicy, type AccessPolicy, type GroveClient } from '@grove/client';
import { inParallel } from '@grove/subtree';
import { parentOf, policyMistakes } from '@grove/wire';
import { withClient, type Context } from './context';
import { LOGIN_HINT, CliError } from '../errors/cli-error';
import { pathList } from '../output/path-lists';

const READS_AT_A_TIME = 128;

const explanations: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NONODE, 'this cluster has no access policy; create one with `grove access init`'],
  [ErrorCode.NOAUTH, `only administrators can view or change the access policy; ${LOGIN_HINT}`],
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

export interface RuleOptions {
  readonly allowMissing?: boolean;
}

/** Updates the policy with the fields that `change` returns. A command that can add rules passes its options. */
export function editPolicy(
  context: Context,
  change: (policy: AccessPolicy) => Partial<AccessPolicy>,
  { allowMissing }: RuleOptions = { allowMissing: true },
): Promise<void> {
  const changed = (before: AccessPolicy): AccessPolicy => ({ ...before, ...change(before) });
  return withPolicy(context, async (client) => {
    const { policy } = await readPolicy(client);
    const after = changed(policy);
    await refuseOwnDenial(client, policy, after);
    if (allowMissing !== true) await requirePaths(client, policy, after);
    await changePolicy(client, changed);
  });
}

/** Throws if a new denial names the caller, who is a superuser. The policy does not show the superuser of the replicas' settings. */
async function refuseOwnDenial(client: GroveClient, before: AccessPolicy, after: AccessPolicy): Promise<void> {
  const denials = ({ rules }: AccessPolicy): AccessPolicy['rules'] => rules.filter(({ deny = [] }) => deny.length > 0);
  const own = (await client.whoAmI()).filter(({ scheme }) => scheme === 'x509').map(({ id }) => `x509:${id}`);
  const known = new Set(denials(before).map(({ who, path }) => `${who}\n${path}`));
  const futile = denials(after).find(({ who, path }) => own.includes(who) && !known.has(`${who}\n${path}`));
  if (futile !== undefined)
    throw new CliError(`${futile.who} is your superuser certificate, which no denial restricts; give the restricted client another one`);
}

/** Throws if a new rule needs a znode that does not exist. A misspelled denial protects nothing, and a grantee cannot create a parent. */
async function requirePaths(client: GroveClient, before: AccessPolicy, after: AccessPolicy): Promise<void> {
  // `changePolicy` names these more specific causes.
  if (policyMistakes(after, before).length > 0) return;
  const known = neededPaths(before);
  const missing: string[] = [];
  await inParallel(
    [...neededPaths(after)].filter((path) => !known.has(path)),
    READS_AT_A_TIME,
    async (path) => {
      if ((await client.exists(path, { consistency: 'linearizable' })) === null) missing.push(path);
    },
  );
  if (missing.length > 0)
    throw new CliError(
      `a new rule needs a znode that does not exist, so nothing was changed: ${pathList(missing.sort())}; correct the path, create it with \`grove create -p\`, or pass --allow-missing`,
    );
}

/** Returns the denied paths, and the parents of granted paths that their grantees may not create. */
function neededPaths({ rules }: AccessPolicy): Set<string> {
  const grants = rules.filter(({ allow }) => allow?.includes('create') === true);
  const creators = new Set(grants.map(({ who, path }) => `${who}\n${path}`));
  const mayCreate = (who: string, path: string): boolean =>
    creators.has(`${who}\n${path}`) || (path !== '/' && mayCreate(who, parentOf(path)));
  const parents = grants.filter(({ who, path }) => !mayCreate(who, parentOf(path))).map(({ path }) => parentOf(path));
  return new Set([...rules.flatMap(({ path, deny = [] }) => (deny.length > 0 ? path : [])), ...parents]);
}
