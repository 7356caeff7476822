import type { GroveClient, TlsOptions } from '@grove/typescript';
import type { TextAuth } from '@grove/typescript/credential-files';
import type { OutputFormat } from '../output/format';
import type { Screen } from '../output/screen';
import type { Chrooted } from './chroot';
import type { EarlierWrites } from './earlier-writes';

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
