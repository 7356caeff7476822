import { connect, type GroveClient } from '@grove/typescript';
import { unlessInterrupted } from '../output/interrupt';
import type { Terminal } from '../output/terminal';
import { withoutChroot } from './chroot';
import { explainNoSession } from './connection-error';
import { clientOptions, firstConnectionMs, type Context } from './context';

/**
 * Time to wait for a connection before showing a progress message. Connecting to a healthy replica takes less time, so no message appears.
 */
const PROGRESS_DELAY_MS = 1_000;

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
