import type { ServerResponse } from 'node:http';

/** An error response, in the same format as the replicas' errors. */
export interface ErrorResponse {
  readonly status: number;
  readonly code: string;
  /** The error message. It starts with the Grove error name, such as NONODE, if the error has a name. */
  readonly message: string;
}

/** Sends an error response and closes the connection, so the rest of the request is not read. */
export function sendError(response: ServerResponse, { status, code, message }: ErrorResponse): void {
  if (response.destroyed || response.headersSent) return;
  response.writeHead(status, { 'content-type': 'application/json', connection: 'close' });
  response.end(JSON.stringify({ code, message }));
}
