import { connect, type Auth } from '@grove/typescript';
import { POLICY_PATH } from '@grove/access-policy';

/** Deletes the access policy and all znodes outside `/zookeeper`, so that the next test can use the same cluster and the same paths. */
export async function emptyTree(endpoints: readonly string[], ...auth: readonly Auth[]): Promise<void> {
  await using client = await connect({ endpoints, auth });
  await client.sync();
  const policy = await client.exists(POLICY_PATH);
  if (policy !== null) await client.delete(POLICY_PATH, { version: policy.version });
  const { children } = await client.getChildren('/');
  const deletions = children
    .filter((name) => name !== 'zookeeper')
    .map((name) => client.delete(`/${name}`, { subtree: true, breakLocks: true }));
  // The reaper may delete an empty container first, so the result is checked instead of each deletion.
  await Promise.allSettled(deletions);
  expect((await client.getChildren('/')).children).toEqual(['zookeeper']);
}
