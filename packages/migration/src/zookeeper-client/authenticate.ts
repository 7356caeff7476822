import { OperatorError } from '../operator-error';
import { ConnectionLost, type ZooKeeperConnection } from './connection';
import { authenticateWithSasl } from './sasl';
import type { ZooKeeperSecurity } from './access';

/** Authenticates a new session, and closes it if that fails. */
export async function authenticate(
  connection: ZooKeeperConnection,
  host: string,
  security: ZooKeeperSecurity,
  timeoutMs: number,
): Promise<void> {
  const run = async (): Promise<void> => {
    if (security.sasl !== null) await authenticateWithSasl(connection, host, security.sasl);
    for (const { scheme, credential } of security.auth) {
      const { error } = await connection.request({ type: 'auth', scheme, proof: Buffer.from(credential) });
      if (error !== 0)
        throw new OperatorError(`ZooKeeper rejected the ${scheme} credential; check ${security.prefix}-auth digest:USER:PASSWORD`);
    }
  };
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new ConnectionLost(`ZooKeeper at ${connection.server}: authentication timed out`)), timeoutMs);
  });
  try {
    await Promise.race([run(), late]);
  } catch (error) {
    await connection.close();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
