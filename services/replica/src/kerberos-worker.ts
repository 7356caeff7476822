/** The worker thread that calls the Kerberos library. See `kerberos-thread.ts`. */
import { parentPort } from 'node:worker_threads';
import {
  GssError,
  accept,
  defaultRealm,
  keytabEntries,
  unwrapWith,
  type AcceptorCredential,
  type GssFailure,
} from '@grove/platform/gssapi';

/** Each task receives the request's token and its own input. */
const tasks = {
  inspect: (_token: Uint8Array, keytab: string) => ({ entries: keytabEntries(keytab), defaultRealm: defaultRealm() }),
  accept: (token: Uint8Array, input: { readonly credential: AcceptorCredential; readonly message: Uint8Array }) =>
    accept(input.credential, token, input.message),
  unwrap: (token: Uint8Array, context: Uint8Array) => unwrapWith(context, token),
};

export type KerberosTasks = typeof tasks;

export interface KerberosRequest {
  readonly id: number;
  readonly task: keyof KerberosTasks;
  readonly token: Uint8Array;
  readonly input: unknown;
}

/** `failure` is null if the library could not be called. */
export type KerberosOutcome<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly failure: GssFailure | null; readonly message: string };

function outcomeOf({ task, token, input }: KerberosRequest): KerberosOutcome<unknown> {
  try {
    return { ok: true, value: tasks[task](token, input as never) };
  } catch (error) {
    return { ok: false, failure: error instanceof GssError ? error.failure : null, message: (error as Error).message };
  }
}

parentPort?.on('message', (request: KerberosRequest) => parentPort?.postMessage({ id: request.id, outcome: outcomeOf(request) }));
