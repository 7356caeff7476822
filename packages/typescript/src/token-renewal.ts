import type { TokenSource } from './client-options';

const POLL_MS_MIN = 250;
const SOURCE_TIMEOUT_MS = 5_000;
const POLL_MS_MAX = 10 * 60_000;

/**
 * Polls the token source each time half of the current token's remaining lifetime has passed, and sends each new token to the replica. If
 * the source keeps failing, the polls therefore become more frequent as the expiry approaches. If the token expires, the replica closes the
 * stream with AUTHFAILED. Returns a function that stops the renewal.
 */
export function renewToken(source: TokenSource, first: string, send: (token: string) => Promise<unknown>): () => void {
  let current = first;
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const renew = async (): Promise<void> => {
    const token = await source.credential();
    // Skip a token that expires earlier than the current token or cannot be parsed (for example, because it was read from a half-written
    // file). If the replica rejected such a token, the client would be closed.
    if (isStopped || token === current || expiryOf(token) < expiryOf(current)) return;
    await send(token);
    current = token;
  };
  const wait = (): void => {
    const halfMs = (expiryOf(current) - Date.now()) / 2;
    if (!isStopped) timer = setTimeout(attempt, Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, halfMs))).unref();
  };
  const attempt = (): void => {
    // If the token source hangs, stop waiting so that the next poll can run. A token that arrives late is still used.
    const overdue = new Promise((resolve) => (timer = setTimeout(resolve, SOURCE_TIMEOUT_MS).unref()));
    const next = (): void => {
      clearTimeout(timer);
      wait();
    };
    Promise.race([renew(), overdue]).then(next, next);
  };
  wait();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}

/** Returns a JWT's expiry in milliseconds since the Unix epoch, or 0 if it cannot be parsed. */
function expiryOf(token: string): number {
  try {
    const { exp } = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) as { readonly exp?: unknown };
    return typeof exp === 'number' ? exp * 1000 : 0;
  } catch {
    return 0;
  }
}
