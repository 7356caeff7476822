import { readFileSync } from 'node:fs';
import { connect, currentPems, type GroveClient, type TlsOptions } from '@grove/client';
import { authOfFile, parseAuth, tokenOfFile, type TextAuth } from '@grove/client/dist/credential-files';
import { secretFileMistake } from '@grove/http2';
import { isClusterId } from '@grove/wire';
import { CliError, formatError, usageError } from '../errors/cli-error';
import { withoutChroot, type Chrooted } from './chroot';
import { explainNoSession } from './connection-error';
import type { EarlierWrites } from './earlier-writes';
import type { OutputFormat } from '../output/format';
import { screenOf, type Screen } from '../output/screen';
import type { Terminal } from '../output/terminal';
import { parseEndpoints } from '../input/endpoints';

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

/** The parsed global options and the terminal, passed to every subcommand. */
export interface Context extends Chrooted {
  readonly endpoints: readonly string[];
  /** The endpoint to use if nothing listens at `endpoints`. Null if the user chose the endpoints. */
  readonly fallbackEndpoint: string | null;
  readonly output: OutputFormat;
  readonly timeoutMs: number;
  /** True if --timeout was not given. */
  readonly hasDefaultTimeout?: boolean;
  /** Options for every connection. `tls` is set if any TLS option was given, and `clusterId` if the cluster's ID is known. */
  readonly connection: { readonly tls?: TlsOptions; readonly clusterId?: string; readonly clientName?: string };
  readonly auth: readonly TextAuth[];
  /** The options that make another command reach the same cluster and chroot. They contain file names, but no secrets. */
  readonly connectionArguments: readonly string[];
  /** Like `auth`, but with the lines that --auth-file has now. */
  readonly currentAuth?: () => Context['auth'];
  readonly allowReadOnly: boolean;
  readonly terminal: Screen;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Set only in `grove shell`. Like `withClient`, but the session stays open until the shell exits. */
  readonly withShellClient?: <T>(context: Context, work: (client: GroveClient) => Promise<T>) => Promise<T>;
  /** Set only in `grove shell`. */
  readonly earlierWrites?: EarlierWrites;
}

/** Runs `read`, and reports its failure as a usage error. */
export function asUsageError<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw usageError(formatError(error));
  }
}

/** Reads the file given to a command-line option. `option` names the option in errors. */
export function bytesOfFile(option: string, file: string): Uint8Array {
  try {
    return readFileSync(file);
  } catch (error) {
    throw usageError(`${option}: ${formatError(error)}`);
  }
}

/** Returns the `user:password` texts that a login would now send for a scheme. */
export function passwordsOf(
  auth: readonly { readonly scheme: string; readonly credential: unknown }[],
  wanted: 'digest' | 'password',
): string[] {
  return auth
    .filter(({ scheme }) => scheme === wanted)
    .map(({ credential }) => (typeof credential === 'function' ? (credential as () => unknown)() : credential))
    .filter((credential) => typeof credential === 'string');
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

/**
 * Time to wait for a connection before showing a progress message. Connecting to a healthy replica takes less time, so no message appears.
 */
const PROGRESS_DELAY_MS = 1_000;

/** Checks that a znode path starts with a slash and has no trailing slash. The server performs all other validation of the path. */
export function checkPath(path: string): string {
  if (!path.startsWith('/'))
    throw usageError(`invalid path "${path}": a path must start with /; use an absolute path, and check the order of the arguments`);
  if (path.length > 1 && path.endsWith('/'))
    throw usageError(`invalid path "${path}": a path must not end with /; remove the trailing slash`);
  return path;
}

/**
 * Runs `work` in a new session and then closes the session. By default, Ctrl-C aborts the work. If `onInterrupt` is 'work', the `work`
 * callback must handle Ctrl-C itself.
 */
export async function withClient<T>(
  context: Context,
  work: (client: GroveClient) => Promise<T>,
  onInterrupt: 'stop' | 'work' = 'stop',
): Promise<T> {
  const client = await openSession(context, onInterrupt);
  const stop = client.onState((state) => {
    if (state === 'SUSPENDED') context.terminal.progress('no replica is reachable; retrying …');
    else if (state === 'CONNECTED' || state === 'CONNECTED_READ_ONLY') context.terminal.progress('');
  });
  const { earlierWrites, terminal } = context;
  try {
    if (earlierWrites !== undefined) await unlessInterrupted(terminal, earlierWrites.settle(client, context.timeoutMs));
    return await (onInterrupt === 'work' ? work(client) : unlessInterrupted(context.terminal, work(client)));
  } finally {
    stop();
    await client.close(2_000);
    if (client.hasAbandonedWrites) {
      earlierWrites?.add(client);
      const id = client.sessionId;
      terminal.note(`grove: a write can still take effect until session ${id} expires, or is closed with \`grove session close ${id}\``);
    }
  }
}

/** Runs `work` on full paths: with `client` if there is no chroot, and otherwise in a second session. The caller handles Ctrl-C. */
export function withWholeTree<T>(context: Context, client: GroveClient, work: (client: GroveClient) => Promise<T>): Promise<T> {
  return context.chroot === '/' ? work(client) : withClient(withoutChroot(context), work, 'work');
}

/** Returns the options that every session and watch stream needs: the cluster, the credentials and the chroot. */
export function clientOptions({
  endpoints,
  chroot,
  auth,
  connection,
}: Context): Pick<Context, 'endpoints' | 'chroot' | 'auth'> & Context['connection'] {
  return { endpoints, chroot, auth, ...connection };
}

/** Adds `clientOptions` to the options of a long-running client, which reads `auth` for each login and so gets the current credentials. */
export function longRunningOptions<T extends object>(context: Context, options: T): T & ReturnType<typeof clientOptions> {
  return {
    ...clientOptions(context),
    ...options,
    get auth() {
      return context.currentAuth?.() ?? context.auth;
    },
  };
}

/** Returns the time allowed for the first connection. It is short unless --timeout was given, because the address may be mistyped. */
export function firstConnectionMs({ hasDefaultTimeout, timeoutMs }: Context): number {
  return hasDefaultTimeout === true ? 10_000 : timeoutMs;
}

/** Opens a session that the caller must close. */
export function openSession(context: Context, onInterrupt: 'stop' | 'work', giveUpAfterMs = context.timeoutMs): Promise<GroveClient> {
  const connecting = connect({
    ...clientOptions(context),
    shuffleEndpoints: false,
    connectTimeoutMs: firstConnectionMs(context),
    giveUpAfterMs,
    allowReadOnly: context.allowReadOnly,
  }).then(
    (client) => client.unordered,
    async (error: unknown) => {
      throw await explainNoSession(context, error);
    },
  );
  return reportingDelay(context.terminal, onInterrupt === 'work' ? connecting : unlessInterrupted(context.terminal, connecting)).catch(
    (error: unknown) => {
      // If the connection attempt succeeds after Ctrl-C, close the new session.
      connecting.then(
        (late) => late.close(0),
        () => undefined,
      );
      throw error;
    },
  );
}

/** Shows a progress line if the first connection takes long. */
export function reportingDelay<T>(terminal: Pick<Terminal, 'progress'>, connecting: Promise<T>): Promise<T> {
  const timer = setTimeout(() => terminal.progress('no replica has responded yet; retrying …'), PROGRESS_DELAY_MS);
  return connecting.finally(() => {
    clearTimeout(timer);
    terminal.progress('');
  });
}

/** Waits for `work`, but rejects with Interrupted on Ctrl-C. In that case `work` is not canceled; it stops when the process exits. */
export function unlessInterrupted<T>(terminal: Pick<Terminal, 'interrupted'>, work: Promise<T>): Promise<T> {
  const interrupted = terminal.interrupted.then(() => {
    throw new Interrupted();
  });
  interrupted.catch(() => {});
  return Promise.race([work, interrupted]);
}

/** Returns a signal that is aborted with Interrupted on Ctrl-C, for work that must clean up before the command ends. */
export function interruptSignal(terminal: Pick<Terminal, 'interrupted'>): AbortSignal {
  const controller = new AbortController();
  void terminal.interrupted.then(() => controller.abort(new Interrupted()));
  return controller.signal;
}

/** Thrown if Ctrl-C is pressed before the command has finished. */
export class Interrupted extends CliError {
  constructor() {
    super('interrupted');
  }
}
