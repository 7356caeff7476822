import { ErrorCode, GroveError, changePolicy, type AccessPolicy, type GroveClient } from '@grove/client';
import { withClient, type Context } from './context';
import { CliError } from '../errors/cli-error';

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

/** Updates the policy with the fields that `change` returns. */
export function editPolicy(context: Context, change: (policy: AccessPolicy) => Partial<AccessPolicy>): Promise<void> {
  return withPolicy(context, (client) => changePolicy(client, (policy) => ({ ...policy, ...change(policy) })));
}
