import { createSecureContext } from 'node:tls';
import type { ZooKeeperSecurity } from '@grove/migration/zookeeper-client/access';
import type { ZooKeeperTls } from '@grove/migration/zookeeper-client/connection';
import { digestMd5 } from '@grove/migration/zookeeper-client/digest-md5';
import { gssapi } from '@grove/migration/zookeeper-client/gssapi';
import type { SaslMechanism } from '@grove/migration/zookeeper-client/sasl';
import { parseAuth, readAuthFile } from '@grove/typescript/credential-files';
import { asUsageError, formatError, usageError } from '../errors/cli-error';
import { bytesOfFile, pemOfFile, textOfFile } from '../input/text-file';
import { DEFAULT_SASL_SERVICE } from '../output/help-constants';

/** The values of the `--from-*` or `--to-*` options, without that prefix. */
export interface SecurityOptions {
  readonly auth: readonly string[];
  readonly authFile?: string;
  readonly tls?: boolean;
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsServerName?: string;
  readonly sasl?: string;
  readonly saslUser?: string;
  readonly saslPasswordFile?: string;
  /** Comes only from the environment, so that it never appears in a list of processes. */
  readonly saslPassword?: string;
  readonly saslService?: string;
}

/** Validates the options and reads their files. */
export function readSecurity(prefix: ZooKeeperSecurity['prefix'], options: SecurityOptions): ZooKeeperSecurity {
  const auth = asUsageError(() => [
    ...options.auth.map((each) => parseAuth(each, `${prefix}-auth`)),
    ...(options.authFile === undefined ? [] : readAuthFile(options.authFile, `${prefix}-auth-file`)),
  ]);
  return { prefix, auth, tls: tlsOf(`${prefix}-tls`, options), sasl: saslOf(`${prefix}-sasl`, options) };
}

function linesOf(option: string, file: string): string[] {
  return textOfFile(bytesOfFile(option, file), `${option}: ${file}`)
    .split(/\r\n?|\n/)
    .map((line) => line.trim());
}

function tlsOf(option: string, { tls, tlsCa, tlsCert, tlsKey, tlsServerName }: SecurityOptions): ZooKeeperTls | null {
  if (tls !== true && [tlsCa, tlsCert, tlsKey, tlsServerName].every((each) => each === undefined)) return null;
  if ((tlsCert === undefined) !== (tlsKey === undefined)) throw usageError(`${option}-cert and ${option}-key must be used together`);
  const pemOf = (name: string, file: string | undefined): Buffer | undefined =>
    file === undefined ? undefined : Buffer.from(pemOfFile(bytesOfFile(`${option}-${name}`, file), `${option}-${name}: ${file}`));
  const ca = pemOf('ca', tlsCa);
  const files = { ...(ca && { ca, allowPartialTrustChain: true }), cert: pemOf('cert', tlsCert), key: pemOf('key', tlsKey) };
  try {
    return { context: createSecureContext({ ...files, minVersion: 'TLSv1.2' }), serverName: tlsServerName ?? null };
  } catch (error) {
    throw usageError(`${option}-cert and ${option}-key must be a certificate and its unencrypted private key (${formatError(error)})`);
  }
}

function saslOf(option: string, options: SecurityOptions): SaslMechanism | null {
  const { sasl, saslUser, saslPasswordFile, saslService } = options;
  if (sasl !== undefined && sasl !== 'digest-md5' && sasl !== 'gssapi') throw usageError(`${option} must be digest-md5 or gssapi`);
  if (sasl !== 'digest-md5' && (saslUser ?? saslPasswordFile ?? options.saslPassword) !== undefined)
    throw usageError(`a SASL user or password requires ${option} digest-md5`);
  if (sasl !== 'gssapi' && saslService !== undefined) throw usageError(`${option}-service requires ${option} gssapi`);
  if (sasl === undefined) return null;
  if (sasl === 'gssapi') return gssapi(saslService ?? DEFAULT_SASL_SERVICE, `${option}-service`);
  const password = saslPasswordFile === undefined ? options.saslPassword : passwordOfFile(`${option}-password-file`, saslPasswordFile);
  if (saslUser === undefined || password === undefined)
    throw usageError(`${option} digest-md5 requires ${option}-user and ${option}-password-file`);
  return digestMd5(saslUser, password, `check ${option}-user and the password`);
}

function passwordOfFile(option: string, file: string): string {
  const [password, ...others] = linesOf(option, file).filter((line) => line !== '');
  if (password === undefined || others.length > 0) throw usageError(`${option}: ${file} must contain the password on a single line`);
  return password;
}
