import { ErrorCode, type Credential } from '@grove/wire';
import { credentialsOf, type Auth } from './client-options';
import { TIMER_MS_MAX } from './node-clock';
import { GroveError } from './session';

/**
 * Like `credentialsOf`, but rejects with OPERATIONTIMEOUT if a token source does not return within `timeoutMs`. If `signal` is aborted,
 * rejects with the signal's reason.
 */
export function credentialsWithin(auth: readonly Auth[] | undefined, timeoutMs: number, signal?: AbortSignal): Promise<Credential[]> {
  let timer: NodeJS.Timeout | undefined;
  let abort = (): void => undefined;
  return new Promise<Credential[]>((resolve, reject) => {
    signal?.throwIfAborted();
    credentialsOf(auth).then(resolve, reject);
    abort = () => reject(signal?.reason as Error);
    signal?.addEventListener('abort', abort);
    if (timeoutMs > TIMER_MS_MAX) return;
    const message = 'the token function did not return in time; check the service that it gets tokens from';
    timer = setTimeout(() => reject(new GroveError(ErrorCode.OPERATIONTIMEOUT, '', message)), Math.max(0, timeoutMs));
  }).finally(() => {
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);
  });
}
