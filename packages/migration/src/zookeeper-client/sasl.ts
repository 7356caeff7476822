import { ErrorCode, errorName } from '@grove/typescript';
import { OperatorError } from '../operator-error';
import type { ZooKeeperConnection } from './connection';

/** Sends a SASL token and returns the server's token, or null if the response has none. */
export type SaslExchange = (token: Uint8Array) => Promise<Uint8Array | null>;

/** The client side of a SASL mechanism. `authenticate` rejects with SaslFailure unless the client and the server accept each other. */
export interface SaslMechanism {
  readonly name: string;
  /** What to check if the server rejects the client. */
  readonly remedy: string;
  authenticate(exchange: SaslExchange, host: string): Promise<void>;
}

export class SaslFailure extends Error {}

/** The explanation for a missing or malformed challenge. A server without a JAAS configuration responds with no token and no error. */
export const NO_CHALLENGE = 'the server sent no valid challenge; check that it is configured for this mechanism';

/** Authenticates a new session. Rejects with ConnectionLost, or with an error that is meant to be shown to the user. */
export async function authenticateWithSasl(connection: ZooKeeperConnection, host: string, mechanism: SaslMechanism): Promise<void> {
  const exchange: SaslExchange = async (token) => {
    const { error, result } = await connection.request({ type: 'sasl', token });
    if (error === 0) return result?.type === 'sasl' ? result.token : null;
    const cause = error === ErrorCode.AUTHFAILED ? 'the server rejected the credentials' : `the server returned ${errorName(error)}`;
    throw new SaslFailure(`${cause}; ${mechanism.remedy}`);
  };
  try {
    await mechanism.authenticate(exchange, host);
  } catch (error) {
    if (!(error instanceof SaslFailure)) throw error;
    throw new OperatorError(`SASL ${mechanism.name} authentication to ZooKeeper at ${connection.server} failed: ${error.message}`);
  }
}
