import { randomUUID } from 'node:crypto';
import type { GroveClient } from '@grove/typescript';
import type { FieldsOf } from '@grove/typescript/stubs';

/** Takes the next item in the client's session, without a library's worker loop. Returns a function that fails the attempt. */
export async function takeItem(
  client: GroveClient,
  path: string,
  options: Pick<FieldsOf<'TakeItem'>, 'maxAttempts' | 'processingTimeoutMs'> = {},
): Promise<(error: string) => Promise<unknown>> {
  const id = randomUUID();
  const call = { path, signal: undefined };
  const [{ state, token }] = await client.streamCalls.all({ ...call, method: 'TakeItem', fields: () => ({ path, id, ...options }) });
  if (state !== 'held') throw new Error(`${path} has no ready item`);
  return (error) => client.streamCalls.all({ ...call, method: 'ReleaseItem', fields: () => ({ path, id, token, error }) });
}
