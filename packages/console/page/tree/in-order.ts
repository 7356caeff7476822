import { call } from '../calls';

/** The highest zxid seen. It is sent as `minZxid` so that reads never go back in time after a failover. */
let seenZxid = 0;

/** Like `call`, but guarantees monotonic reads of the tree. */
export async function callInOrder<T extends { readonly zxid?: string }>(method: string, request: object, signal?: AbortSignal): Promise<T> {
  const options = seenZxid > 0 ? { call: { minZxid: String(seenZxid) } } : {};
  const answer = await call<T>(method, { ...options, ...request }, signal === undefined ? {} : { signal });
  observeZxid(answer.zxid);
  return answer;
}

export function observeZxid(zxid: string | undefined): void {
  seenZxid = Math.max(seenZxid, Number(zxid ?? 0));
}

/** Resets the highest seen zxid. The console may now be connected to a different cluster with lower zxids. */
export function resetSeenZxid(): void {
  seenZxid = 0;
}
