import type { ZooKeeperState } from '../../zookeeper-state';
import type { Context } from '../context';
import { OperatorError } from '../../operator-error';
import type { Content } from '../source/selection';
import type { Source } from '../source/source';
import { portAccessOf, type PortAccess, type PortOptions } from './port-access';
import { compareThroughPort, describePortComparison } from './port-comparison';
import { PortUnusable, withPortSession } from './port-session';

export interface PortCheckDeps {
  readonly context: Context;
  readonly options: { readonly clientPort: PortOptions; readonly allow?: readonly string[] };
  readonly source: Source;
  readonly state: ZooKeeperState;
  readonly report: { warn(message: string): void; event(event: string, fields: object, text: string): void };
  readonly signal: AbortSignal;
}

/** The part of `run --verify` that uses ZooKeeper's client port. */
export class PortCheck {
  constructor(private readonly deps: PortCheckDeps) {}

  /** Tries the port before the import, so that a wrong address or credential costs no time. */
  async blockers(content: Content): Promise<string[]> {
    const { state, signal } = this.deps;
    if (this.isOptional) return [];
    try {
      return await withPortSession(content, state.lastZxid, this.access, signal, () => Promise.resolve([]));
    } catch (error) {
      if (!(error instanceof PortUnusable)) throw error;
      return [blockerOf(error)];
    }
  }

  /** Throws if there is a difference. `cluster` must be exact up to the state's last zxid. */
  async compare(cluster: Content, catchUp: () => Promise<Content>): Promise<void> {
    const { context, state, report, signal } = this.deps;
    const deps = { access: this.access, terminal: context.terminal, signal, total: state.znodeCount, catchUp };
    const result = await compareThroughPort(cluster, state.lastZxid, deps).catch((error: unknown) => {
      if (!(error instanceof PortUnusable)) throw error;
      if (!this.isOptional) throw new OperatorError(blockerOf(error));
      report.warn(`only ZooKeeper's files were compared. ${error.message}`);
      return null;
    });
    if (result === null) return;
    const { examples, ...counts } = result;
    for (const { subject, message } of examples) report.warn(`${subject}: ${message}`);
    if (result.differences > 0)
      throw new OperatorError(
        `${describePortComparison(result)} To find out whether only that server differs, name another one with --from`,
      );
    report.event('verified-port', counts, describePortComparison(result));
  }

  private get isOptional(): boolean {
    return this.deps.options.allow?.includes('client-port') === true;
  }

  private get access(): PortAccess {
    const { context, source, state, options } = this.deps;
    return portAccessOf(context, source, state, options.clientPort);
  }
}

function blockerOf({ message }: PortUnusable): string {
  return `${message}. To compare only the files, pass --allow client-port`;
}
