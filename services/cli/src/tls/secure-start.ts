/** Implements `--secure` for `grove start` and `npm start`. */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ErrorCode, connect, createPolicy, digestIdentity } from '@grove/typescript';
import { StartError, type ClusterSecurity } from '@grove/local-cluster';
import { ADMIN_ROLE } from '@grove/access-policy';
import { formatError, hasCode } from '../errors/cli-error';
import { textOfFile } from '../input/text-file';
import {
  authorityFiles,
  createAuthorities,
  hostFiles,
  renewedFiles,
  replicaSettings,
  settingsText,
  writeFiles,
} from './certificate-directory';

const HOST = '127.0.0.1';
const SUPERUSER = 'admin';
const DAYS = 365;

/** Creates the certificates and the password in `directory` at the first start. Later starts renew the certificates. */
export async function prepareSecurity(directory: string): Promise<ClusterSecurity> {
  try {
    return await prepare(directory);
  } catch (error) {
    throw new StartError(`cannot prepare the certificates and the password: ${formatError(error)}. To start over, use --fresh.`);
  }
}

async function prepare(directory: string): Promise<ClusterSecurity> {
  const authFile = join(directory, 'superuser.auth');
  const host = join(directory, 'hosts', HOST);
  if (existsSync(authFile)) writeFiles(directory, await renewedFiles(directory, DAYS, () => true));
  else {
    const authorities = await createAuthorities();
    const files = await hostFiles(authorities, HOST, { names: [], days: DAYS, settings: settingsText(replicaSettings(host)) });
    writeFiles(directory, { ...authorityFiles(authorities), ...files });
    writeFileSync(authFile, `digest:${SUPERUSER}:${randomBytes(16).toString('hex')}\n`, { mode: 0o600, flush: true });
  }
  const [, user, password] = /^digest:([^:]+):(.+)$/.exec(textOfFile(readFileSync(authFile), authFile).trim()) ?? [];
  if (user === undefined || password === undefined) throw new Error(`${authFile} must hold digest:USER:PASSWORD`);
  const { id } = digestIdentity(user, password);
  const caFile = join(host, 'client-ca.crt');
  const auth = [{ scheme: 'digest', credential: `${user}:${password}` }];
  return {
    replicaEnvironment: { ...replicaSettings(host), GROVE_SUPERUSER_DIGEST: id },
    clientExports: settingsText({ GROVE_TLS_CA: caFile, GROVE_AUTH_FILE: authFile }, '  export '),
    console: { auth, tls: { ca: readFileSync(caFile) } },
    close: async (endpoints) => {
      const client = await connect({ endpoints, auth, tls: { caFile } });
      const policy = { anonymous: false, users: [], roles: [{ name: ADMIN_ROLE, members: [`digest:${id}`] }], rules: [] };
      try {
        await createPolicy(client, policy);
      } catch (error) {
        if (!hasCode(error, ErrorCode.NODEEXISTS)) throw error;
      } finally {
        await client.close();
      }
    },
  };
}
