import type { Recipes, Registration } from '@grove/typescript/recipes';
import type { Context } from '../client/context';
import { formatError } from '../errors/cli-error';
import { ChangeFlag } from './change-flag';
import { monitorHealth, type HealthCheck } from './health-check';
import { RetryReport, closeRecipes, reportOutages } from './recipe-session';

const RETRY_MS = 1_000;

/** The registration of `grove register`, and the messages about it. The recipe restores it if it is deleted or its session expires. */
export class ServiceInstance {
  private registration: Registration | null = null;
  private readonly ending = new AbortController();
  private ended: Promise<void> | null = null;
  private readonly retries: RetryReport;
  private readonly stopReportingOutages: () => void;

  constructor(
    private readonly context: Context,
    private readonly grove: Recipes,
    private readonly path: string,
    private readonly data: Uint8Array,
  ) {
    const isRegistered = (): boolean => (this.registration?.znode ?? null) !== null && grove.state === 'CONNECTED';
    this.retries = new RetryReport(context, `register under ${path}`, isRegistered);
    this.stopReportingOutages = reportOutages(context, grove, 'the command keeps running');
    grove.onEvent((event) => {
      if (event.type === 'failed') this.retries.failed(event.error);
      else if (this.registration !== null) context.terminal.note('grove: the session has ended; registering again');
    });
  }

  async add(signal: AbortSignal): Promise<void> {
    this.registration = await this.grove.register(this.path, this.data, { signal });
    this.context.terminal.note(`grove: registered as ${this.registration.znode ?? this.path}`);
  }

  /** Keeps the instance registered while its check passes, until `end` is called. Rejects if the first registration is refused. */
  async followHealth(check: HealthCheck): Promise<void> {
    const { signal } = this.ending;
    const changed = new ChangeFlag();
    const health: { failure?: string | null } = {};
    // The checks have their own loop, because registering blocks for as long as the cluster is down.
    const checking = monitorHealth(check, signal, (failure) => {
      if (failure === health.failure) return;
      if (failure !== null) this.context.terminal.note(`grove: the health check failed (${failure}); not registered until it passes`);
      health.failure = failure;
      changed.set();
    });
    let wasRegistered = false;
    while (this.ended === null) {
      changed.clear();
      try {
        if (health.failure !== null) await this.remove();
        else if (this.registration === null) await this.add(signal);
        wasRegistered ||= this.registration !== null;
        await changed.wait(signal);
      } catch (error) {
        if (signal.aborted) break;
        if (!wasRegistered) {
          await Promise.all([this.end(), checking]);
          throw error;
        }
        this.retries.failed(error);
        await changed.wait(signal, RETRY_MS);
      }
    }
    await checking;
  }

  /** Stops the checks and removes the registration, by closing the session. Waits only briefly if the cluster is down. Idempotent. */
  end(): Promise<void> {
    this.ending.abort();
    this.retries.stop();
    this.stopReportingOutages();
    this.ended ??= closeRecipes(this.grove).then((isClosed) => {
      if (isClosed || this.registration === null) return;
      this.context.terminal.note('grove: no replica confirmed the removal of the registration; it may remain until its session expires');
    });
    return this.ended;
  }

  private async remove(): Promise<void> {
    const { registration } = this;
    this.registration = null;
    try {
      await registration?.remove({ signal: this.ending.signal });
    } catch (error) {
      if (this.ended !== null) return;
      // An unhealthy instance must not stay registered. Closing the session needs no permission, and the next `add` opens a new one.
      this.context.terminal.note(`grove: closing the session, because the registration could not be deleted: ${formatError(error)}`);
      await this.grove.client.close();
    }
  }
}
