import { cleanSetting } from '@grove/platform/setting-text';
import { isClusterId } from '@grove/wire';
import type { Auth, ConnectOptions } from './client-options';
import { authOfFile, parseAuth, tokenOfFile } from './credential-files';
import { currentPems, type TlsOptions } from './tls-options';
import { DEFAULT_ENDPOINTS, splitCredentials } from './variables';

/**
 * Fills the missing options from the GROVE_* variables, unless there are `endpoints`: the variables may describe another cluster, which
 * must not receive their credentials. The result's `auth` is a getter that follows GROVE_AUTH_FILE.
 * @internal
 */
export function withEnvironment<Options extends ConnectOptions>(
  options: Options,
  environment: Readonly<Record<string, string | undefined>> = process.env,
): Options & Required<Pick<ConnectOptions, 'endpoints'>> {
  // `connect` reports an argument that is not an options object.
  if (typeof options !== 'object' || Array.isArray(options) || options.endpoints !== undefined)
    return options as Options & Required<Pick<ConnectOptions, 'endpoints'>>;
  const variable = (name: string): string | undefined => cleanSetting(environment[`GROVE_${name}`] ?? '') || undefined;
  const clusterId = options.clusterId ?? variable('CLUSTER_ID')?.toLowerCase();
  if (clusterId !== options.clusterId && clusterId !== undefined && !isClusterId(clusterId))
    throw new TypeError(`invalid cluster ID "${clusterId}"; GROVE_CLUSTER_ID requires the UUID that \`grove status\` shows`);
  const { auth } = options;
  const currentAuth = auth === undefined || auth === null ? authOf(variable) : () => auth;
  return {
    ...options,
    endpoints: variable('ENDPOINTS') ?? DEFAULT_ENDPOINTS,
    chroot: options.chroot ?? variable('CHROOT'),
    clusterId,
    clientName: options.clientName ?? variable('CLIENT_NAME'),
    tls: options.tls ?? (options.credentials === undefined ? tlsOf(variable) : undefined),
    get auth() {
      return currentAuth();
    },
  };
}

type Variable = (name: string) => string | undefined;

function authOf(variable: Variable): () => readonly Auth[] {
  const fixed = splitCredentials(variable('AUTH')).map((each) => parseAuth(each, 'GROVE_AUTH'));
  const fileAuth = authOfFile(variable('AUTH_FILE'), 'GROVE_AUTH_FILE', (message) => process.emitWarning(message));
  const token = tokenOfFile(variable('TOKEN_FILE'), 'GROVE_TOKEN_FILE');
  return () => [...fixed, ...fileAuth(), ...token];
}

function tlsOf(variable: Variable): TlsOptions | undefined {
  const [caFile, certFile, keyFile, serverName] = ['CA', 'CERT', 'KEY', 'SERVER_NAME'].map((name) => variable(`TLS_${name}`));
  if ((caFile ?? certFile ?? keyFile ?? serverName) === undefined) return undefined;
  if ((certFile === undefined) !== (keyFile === undefined)) throw new TypeError('GROVE_TLS_CERT and GROVE_TLS_KEY must be set together');
  const tls = { caFile, certFile, keyFile, serverName } as TlsOptions;
  currentPems(tls, (part) => `GROVE_TLS_${part.toUpperCase()}`);
  return tls;
}
