const CALL_MS = 20_000;

export interface HoldRequest {
  readonly path: string;
  readonly id: string;
  readonly [field: string]: unknown;
}

export interface HoldResponse {
  readonly state: string;
  readonly token: string;
  readonly znode: string;
  readonly ahead: number;
}

/** Calls a method as JSON over HTTP, so that the call does not depend on any version of the client library. Rejects if the status is not 200. */
export async function callJson<Result>(endpoint: string, method: string, request: object): Promise<Result> {
  const response = await fetch(`http://${endpoint}/grove.v1.${method}`, {
    method: 'POST',
    // Use a new connection for each call. The tests restart replicas, so a pooled connection could be stale.
    headers: { 'content-type': 'application/json', connection: 'close' },
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(CALL_MS),
  });
  if (!response.ok) throw new Error(`${method} returned ${response.status}: ${await response.text()}`);
  return (await response.json()) as Result;
}

export function hold(endpoint: string, request: HoldRequest): Promise<HoldResponse> {
  return callJson(endpoint, 'RecipeService/Hold', request);
}
