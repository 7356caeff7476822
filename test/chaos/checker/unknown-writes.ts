import { limitsText } from '@grove/tree/testing/reference-tree';
import { isWrite, type Call, type History, type Part } from './history';
import { writeStatusOf } from './outcome';

type ObservedChange = History['changes'][number];

/**
 * Holds the writes that never got a response, per session and in the order sent. Every write in a history has unique data, so an observed
 * change identifies the write that caused it. A session's writes are applied in order, so after one of its writes is observed, its earlier
 * unanswered writes can no longer take effect. Unary calls are unordered.
 */
export class UnknownWrites {
  /** Queues of unanswered writes: one queue per session, and one per unary call. */
  private readonly inOrder: { readonly client: number; readonly calls: Call[] }[] = [];

  constructor(history: History) {
    const byClient = new Map<number, Call[]>();
    for (const call of history.calls) {
      if (!isWrite(call.operation) || call.operation.type === 'close' || writeStatusOf(call) !== 'unknown') continue;
      const sent = call.unary === true ? undefined : byClient.get(call.client);
      if (sent !== undefined) {
        sent.push(call);
        continue;
      }
      const calls = [call];
      this.inOrder.push({ client: call.client, calls });
      if (call.unary !== true) byClient.set(call.client, calls);
    }
  }

  /**
   * Removes and returns the write that caused the observed changes, or nothing if no unanswered write matches them. The session's earlier
   * ACL changes come first: they cause no event, but must have been applied before that write.
   */
  take(observed: readonly ObservedChange[], isAlive: (client: number) => boolean): Call[] {
    const seen = observed[0]?.position ?? 0;
    for (const { client, calls } of this.inOrder) {
      if (!isAlive(client)) continue;
      const at = calls.findIndex((call) => call.position < seen && hasEffect(call, observed));
      if (at >= 0) return calls.splice(0, at + 1).filter(({ operation }, n) => n === at || operation.type === 'setAcl');
    }
    return [];
  }
}

function hasEffect({ operation }: Call, observed: readonly ObservedChange[]): boolean {
  switch (operation.type) {
    case 'create':
    case 'setData':
      return partHasEffect(operation, observed[observed.length - 1]) && (operation.type === 'create' || observed.length === 1);
    case 'delete':
      return partHasEffect(operation, observed[observed.length - 1]) && (operation.subtree === true || observed.length === 1);
    case 'multi': {
      const effective = operation.parts.filter(({ type }) => type === 'create' || type === 'setData' || type === 'delete');
      const [first] = effective;
      if (first === undefined || effective.length > observed.length || !partHasEffect(first, observed[0])) return false;
      // A delete has no unique data, so the first part alone may also match another client's multi.
      return effective.every((part) => observed.some((change) => partHasEffect(part, change)));
    }
    // A quota is stored as a znode that contains only the limits, so identical quotas set by different clients are indistinguishable.
    case 'setQuota':
      return observed.some(
        ({ event, path, data }) =>
          event !== 'deleted' && path === limitsOf(operation.path) && (data === null || data === limitsText(operation.quota)),
      );
    case 'removeQuota':
      return observed.some(({ event, path }) => event === 'deleted' && path === limitsOf(operation.path));
    default:
      return false;
  }
}

function limitsOf(path: string): string {
  return `/zookeeper/quota${path}/zookeeper_limits`;
}

function partHasEffect(part: Part, change: ObservedChange | undefined): boolean {
  if (change === undefined) return false;
  switch (part.type) {
    case 'create':
      return (
        change.event === 'created' &&
        (part.sequential ? change.path.startsWith(part.path) : change.path === part.path) &&
        (change.data === null || change.data === part.data)
      );
    case 'setData':
      return change.event === 'dataChanged' && change.path === part.path && (change.data === null || change.data === part.data);
    case 'delete':
      return change.event === 'deleted' && change.path === part.path;
    default:
      return false;
  }
}
