import { ErrorCode, GroveError, changePolicy, type AccessPolicy, type GroveClient } from '@grove/typescript';
import type { Context } from './context';
import { LOGIN_HINT, CliError } from '../errors/cli-error';
import { withClient } from './session';

const explanations: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NONODE, 'this cluster has no access policy; create one with `grove access init`'],
  [ErrorCode.NOAUTH, `only administrators can read the whole access policy or change it; ${LOGIN_HINT}`],
  [ErrorCode.DATATOOLARGE, 'the policy would exceed the znode size limit (1 MiB by default); use roles and groups to shorten it'],
]);

/** Runs `work` in a session and translates znode errors into messages about the access policy. */
export function withPolicy<T>(
  context: Context,
  work: (client: GroveClient) => Promise<T>,
  own: ReadonlyMap<number, string> = new Map(),
): Promise<T> {
  return withClient(context, work).catch((error: unknown) => {
    if (!(error instanceof GroveError) || error.causeName === 'CERTIFICATE_REJECTED') throw error;
    const explanation = own.get(error.code) ?? explanations.get(error.code);
    if (explanation !== undefined) throw new CliError(explanation);
    throw error.code === ErrorCode.BADARGUMENTS ? new CliError(`${error.message} (nothing was changed; see grove access --help)`) : error;
  });
}

/** Updates the policy with the fields that `change` returns. */
export function editPolicy(context: Context, change: (policy: AccessPolicy) => Partial<AccessPolicy>): Promise<void> {
  return withPolicy(context, (client) => changePolicy(client, (before) => ({ ...before, ...change(before) })));
}

/** Like `editPolicy`, but throws if a new denial names the caller. The policy does not show the superuser of the replicas' settings. */
export function editRules(context: Context, change: (policy: AccessPolicy) => Partial<AccessPolicy>): Promise<void> {
  const denials = ({ rules }: AccessPolicy): AccessPolicy['rules'] => rules.filter(({ deny = [] }) => deny.length > 0);
  return withPolicy(context, async (client) => {
    const own = (await client.whoAmI()).filter(({ scheme }) => scheme === 'x509').map(({ id }) => `x509:${id}`);
    await changePolicy(client, (before) => {
      const after = { ...before, ...change(before) };
      const known = new Set(denials(before).map(({ who, path }) => `${who}\n${path}`));
      const futile = denials(after).find(({ who, path }) => own.includes(who) && !known.has(`${who}\n${path}`));
      if (futile !== undefined)
        throw new CliError(
          `${futile.who} is your superuser certificate, which no denial restricts; give the restricted client another one`,
        );
      return after;
    });
  });
}
