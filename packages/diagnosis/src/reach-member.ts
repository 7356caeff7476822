/** Time within which a healthy replica responds. After this time, the next way to reach the replica is tried as well. */
export const TYPICAL_RESPONSE_MS = 300;

/** The two ways to send one request to a member whose address is not a configured endpoint. */
export interface MemberRoutes<Result> {
  /** Sends the request through an endpoint. */
  relay(): Promise<Result>;
  /** Sends the request to the member's advertised address. It must send no credentials before `isSameCluster` has passed. */
  dial(): Promise<Result>;
  /** Decides the outcome after the relay has failed. `direct` is the request to the advertised address, which may still be running. */
  afterRelayFailure(error: unknown, direct: Promise<Result>): Promise<Result>;
  sleep(ms: number): Promise<null>;
}

/**
 * Relays a request to a member. Only if that fails or is slow, as in a partition or with TLS only on the client port, is the member's
 * advertised address tried as well. Returns the first response.
 */
export async function reachMember<Result>(routes: MemberRoutes<Result>): Promise<Result> {
  const relayed = routes.relay();
  const early = await Promise.race([relayed.catch(() => null), routes.sleep(TYPICAL_RESPONSE_MS)]);
  if (early !== null) return early;
  const direct = routes.dial();
  const outcome = relayed.catch((error: unknown) => routes.afterRelayFailure(error, direct));
  return Promise.race([outcome, direct.catch(() => outcome)]);
}

type MemberList = readonly { readonly incarnation: string }[];

/**
 * Returns true if two member lists come from the same cluster. Names and addresses can be equal in two clusters, but data directory IDs are
 * random. Unlike the cluster ID, they exist at every feature level.
 */
export function isSameCluster(one: MemberList, other: MemberList): boolean {
  return one.some(({ incarnation }) => incarnation !== '' && other.some((member) => member.incarnation === incarnation));
}

/** Describes an advertised address at which the member does not respond, but another replica does. */
export function foreignAddressReason(address: string): string {
  return `${address} leads to a different replica or cluster from here`;
}
