import { Chroot, ErrorCode, GroveError, type GroveClient } from '@grove/typescript';
import { CliError, hasCode } from '../errors/cli-error';
import type { Context } from './context';
import { withClient } from './session';

const CHECK_TIMEOUT_MS = 2_000;

/** Creates the client's chroot if it is missing, like any other ancestor. Creating a child needs no permission to read the chroot. */
export async function createChroot(client: GroveClient): Promise<void> {
  try {
    if (client.chroot !== '/' && (await client.exists('/')) === null) await client.create('/', '', { parents: true });
  } catch (error) {
    if (!hasCode(error, ErrorCode.NODEEXISTS, ErrorCode.NOAUTH)) throw error;
  }
}

/** Replaces NONODE with a more specific error if the chroot itself is missing, or if the path repeats it. */
export async function explainMissingChroot(context: Context, error: unknown): Promise<unknown> {
  if (context.chroot === '/' || !hasCode(error, ErrorCode.NONODE)) return error;
  const timeoutMs = Math.min(context.timeoutMs, CHECK_TIMEOUT_MS);
  const root = await withClient({ ...context, timeoutMs }, (client) => client.exists('/')).catch(() => 'unknown');
  if (root !== null) {
    // The client library has done this for its own errors.
    if (!(error instanceof GroveError) || error.detail !== '') return error;
    return new GroveError(error.code, error.path, Chroot.of(context.chroot)?.explain(error.code, error.path));
  }
  return new CliError(
    `NONODE: the chroot ${context.chroot} does not exist; correct it, or create it by running \`grove create -p /\` under it`,
  );
}
