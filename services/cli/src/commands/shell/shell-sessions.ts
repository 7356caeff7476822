import type { GroveClient, SessionState } from '@grove/typescript';
import type { Context } from '../../client/context';
import { EarlierWrites } from '../../client/earlier-writes';
import { openSession } from '../../client/session';
import { CliError } from '../../errors/cli-error';
import { unlessInterrupted } from '../../output/interrupt';

const CLOSE_TIMEOUT_MS = 2_000;

/**
 * The sessions that own the ephemeral znodes created in the shell. A session is opened on first use and lasts until the shell exits. There
 * is one session per set of global options, because a line can name other endpoints or credentials.
 */
export class ShellSessions {
  readonly earlierWrites = new EarlierWrites();
  /** True after a session has ended unexpectedly, and its ephemeral znodes with it. */
  hasLostZnodes = false;
  private readonly clients = new Map<string, GroveClient>();

  /** `notify` prints a line, possibly while the user is typing. */
  constructor(private readonly notify: (line: string) => void) {}

  /** Runs `work` in the session for `key`. The session never stops reconnecting, so --timeout limits only the wait for `work`. */
  async use<T>(key: string, context: Context, work: (client: GroveClient) => Promise<T>): Promise<T> {
    const client = this.clients.get(key) ?? (await this.open(key, context));
    await unlessInterrupted(context.terminal, this.earlierWrites.settle(client, context.timeoutMs));
    let timer: NodeJS.Timeout | undefined;
    const timedOut = new Promise<never>((_, reject) => {
      const message = 'CONNECTIONLOSS: no replica responded within --timeout. The write may still be applied if the shell reconnects';
      timer = setTimeout(() => reject(new CliError(message)), Math.min(context.timeoutMs, 2 ** 31 - 1));
    });
    try {
      return await unlessInterrupted(context.terminal, Promise.race([work(client), timedOut]));
    } catch (error) {
      // After a timeout or Ctrl-C, the write is still in flight.
      if (error instanceof CliError || client.hasAbandonedWrites) this.earlierWrites.add(client);
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Closes the sessions, which deletes their ephemeral znodes. */
  async close(): Promise<void> {
    const clients = [...this.clients.values()];
    this.clients.clear();
    await Promise.all(clients.map((client) => client.close(CLOSE_TIMEOUT_MS)));
  }

  private async open(key: string, context: Context): Promise<GroveClient> {
    const client = await openSession({ ...context, allowReadOnly: false }, 'stop', Infinity);
    this.clients.set(key, client);
    const session = `the shell's session ${client.sessionId}`;
    let isSuspended = false;
    client.onState((state: SessionState) => {
      if (this.clients.get(key) !== client || state === 'CONNECTING') return;
      if (state === 'SUSPENDED') {
        if (!isSuspended)
          this.notify(`grove: ${session} has lost contact with the cluster; its ephemeral znodes are deleted if it expires`);
      } else if (state === 'CONNECTED' || state === 'CONNECTED_READ_ONLY') {
        if (isSuspended) this.notify(`grove: ${session} has reconnected and still has its ephemeral znodes`);
      } else {
        this.clients.delete(key);
        this.hasLostZnodes = true;
        this.notify(`grove: ${session} ${state === 'EXPIRED' ? 'expired' : 'ended'}, so its ephemeral znodes are lost; create them again`);
      }
      isSuspended = state === 'SUSPENDED';
    });
    return client;
  }
}
