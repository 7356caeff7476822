import { call, type Method, type RequestOf, type ResponseOf } from '../calls';

/**
 * The highest zxid seen in any response. It is sent as `minZxid` so that a read after a failover never returns older data than an earlier
 * read.
 */
let seenZxid = 0;

/** Calls an RPC like `call`, but guarantees monotonic reads: the response is never older than an earlier response. */
export async function callInOrder<M extends Method>(method: M, request: RequestOf<M>, signal?: AbortSignal): Promise<ResponseOf<M>> {
  const options = seenZxid > 0 ? { call: { minZxid: String(seenZxid) } } : {};
  const response = await call(method, { ...options, ...request }, signal === undefined ? {} : { signal });
  observeZxid((response as { readonly zxid?: string }).zxid);
  return response;
}

export function observeZxid(zxid: string | undefined): void {
  seenZxid = Math.max(seenZxid, Number(zxid ?? 0));
}

/** Resets the highest zxid seen. Call this if the console may now be connected to a different cluster, whose zxids can be lower. */
export function resetSeenZxid(): void {
  seenZxid = 0;
}
