import { currentPems, type TlsOptions } from '@grove/typescript';
import { authOfFile, parseAuth, tokenOfFile } from '@grove/typescript/credential-files';
import { secretFileMistake } from '@grove/platform/secret-file';
import { isClusterId } from '@grove/wire';
import { asUsageError, usageError } from '../errors/cli-error';
import { parseEndpoints } from '../input/endpoints';
import type { OutputFormat } from '../output/format';
import { screenOf } from '../output/screen';
import type { Terminal } from '../output/terminal';
import type { Context } from './context';

/** The client port of a replica with default settings, as in a pod. */
const defaultReplicaEndpoint = '127.0.0.1:7410';

/** Options shared by all subcommands. */
export interface GlobalOptions {
  readonly endpoints: string;
  readonly chroot?: string;
  readonly clusterId?: string;
  readonly clientName?: string;
  readonly output: OutputFormat;
  readonly json?: boolean;
  readonly hints?: boolean;
  /** Seconds to wait for a usable replica before failing. */
  readonly timeout: number;
  /** The credentials from --auth, each in the form `scheme:credential`. */
  readonly auth: readonly string[];
  /** File with one `scheme:credential` per line. */
  readonly authFile?: string;
  readonly tokenFile?: string;
  readonly readOnly?: boolean;
  readonly tls?: boolean;
  /** Path of the PEM file with the CA bundle. The TLS certificate and key options are also paths of PEM files. */
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsServerName?: string;
}

/** The TLS settings by their JSON. The lines of a shell share an object, and with it the last valid content of the files. */
const knownTls = new Map<string, TlsOptions>();

function tlsOf(options: GlobalOptions): TlsOptions | null {
  const { tlsCa, tlsCert, tlsKey, tlsServerName } = options;
  const isEnabled = options.tls === true || [tlsCa, tlsCert, tlsKey, tlsServerName].some((each) => each !== undefined);
  if (!isEnabled) return null;
  if ((tlsCert === undefined) !== (tlsKey === undefined)) throw usageError('--tls-cert and --tls-key must be used together');
  const tlsOptions = {
    ...(tlsCa !== undefined && { caFile: tlsCa }),
    ...(tlsCert !== undefined && { certFile: tlsCert }),
    ...(tlsKey !== undefined && { keyFile: tlsKey }),
    ...(tlsServerName !== undefined && { serverName: tlsServerName }),
  };
  const key = JSON.stringify(tlsOptions);
  const tls = knownTls.getOrInsert(key, tlsOptions);
  asUsageError(() => currentPems(tls, (part) => `--tls-${part}`));
  return tls;
}

function clusterIdOf({ clusterId }: GlobalOptions): { readonly clusterId?: string } {
  if (clusterId === undefined) return {};
  if (isClusterId(clusterId.toLowerCase())) return { clusterId: clusterId.toLowerCase() };
  throw usageError(`invalid cluster ID "${clusterId}"; --cluster-id (GROVE_CLUSTER_ID) requires the UUID that \`grove status\` shows`);
}

function connectionArgumentsOf(options: GlobalOptions, hasDefaultEndpoints: boolean): string[] {
  const values = {
    '--endpoints': hasDefaultEndpoints ? undefined : options.endpoints,
    '--chroot': options.chroot,
    '--cluster-id': options.clusterId,
    '--auth-file': options.authFile,
    '--token-file': options.tokenFile,
    '--tls-ca': options.tlsCa,
    '--tls-cert': options.tlsCert,
    '--tls-key': options.tlsKey,
    '--tls-server-name': options.tlsServerName,
  };
  const suppliedOptions = Object.entries(values).flatMap(([option, value]) => (value === undefined ? [] : [option, value]));
  return options.tls === true ? [...suppliedOptions, '--tls'] : suppliedOptions;
}

export function newContext(
  options: GlobalOptions,
  terminal: Terminal,
  hasDefaultEndpoints = false,
  environment: Context['environment'] = {},
): Context {
  for (const [option, file] of Object.entries({ '--tls-key': options.tlsKey, '--auth-file': options.authFile })) {
    const mistake = file === undefined ? null : secretFileMistake(file);
    if (mistake !== null) throw usageError(`${option}: ${mistake}`);
  }
  const tls = tlsOf(options);
  const { clientName } = options;
  const fixedAuth = asUsageError(() => options.auth.map((each) => parseAuth(each, '--auth')));
  const fileAuth = asUsageError(() => authOfFile(options.authFile, '--auth-file', (line) => terminal.note(line)));
  const token = asUsageError(() => tokenOfFile(options.tokenFile, '--token-file'));
  const currentAuth = (): Context['auth'] => [...fixedAuth, ...fileAuth(), ...token];
  return {
    ...parseEndpoints(options.endpoints, options.chroot),
    fallbackEndpoint: hasDefaultEndpoints ? defaultReplicaEndpoint : null,
    output: options.json === true ? 'json' : options.output,
    timeoutMs: Math.max(1, Math.round(options.timeout * 1000)),
    connection: { ...(tls !== null && { tls }), ...clusterIdOf(options), ...(clientName !== undefined && { clientName }) },
    auth: currentAuth(),
    currentAuth,
    connectionArguments: connectionArgumentsOf(options, hasDefaultEndpoints),
    allowReadOnly: options.readOnly === true,
    terminal: screenOf(terminal, options.hints),
    environment,
  };
}
