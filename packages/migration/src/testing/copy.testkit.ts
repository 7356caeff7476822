import type { ImportChange, ImportedSession, ImportedZnode } from '@grove/wire';
import type { MigrationError } from '../migration-error';
import type { ZooKeeperState } from '../zookeeper-state';
import type { FakeLeader } from './fake-leader';

/** Applies changes under the rules of ImportState, and throws if their order breaks one. */
export class AppliedCopy {
  private readonly znodes = new Map<string, ImportedZnode>();
  private readonly sessions = new Map<bigint, ImportedSession>();

  constructor(private readonly state: ZooKeeperState) {
    this.apply(state.sessions().map((session) => ({ session })));
    this.apply([...state.znodes()].map((znode) => ({ znode })));
  }

  apply(changes: readonly ImportChange[]): void {
    const { znodes, sessions } = this;
    const refuseIf = (isBroken: boolean, change: ImportChange): void => {
      if (isBroken) throw new Error(`out of order: ${JSON.stringify(change, showBigint)}`);
    };
    for (const change of changes) {
      if ('session' in change) sessions.set(change.session.id, change.session);
      else if ('closedSessionId' in change) {
        refuseIf(
          [...znodes.values()].some(({ owner }) => owner === change.closedSessionId) || !sessions.delete(change.closedSessionId),
          change,
        );
      } else if ('deletedPath' in change) {
        refuseIf(
          [...znodes.keys()].some((path) => path.startsWith(`${change.deletedPath}/`)) || !znodes.delete(change.deletedPath),
          change,
        );
      } else {
        const { path, owner } = change.znode;
        const hasParent = path === '/' || znodes.has(path.slice(0, path.lastIndexOf('/')) || '/');
        refuseIf(!hasParent || (owner !== 0n && !sessions.has(owner)), change);
        znodes.set(path, change.znode);
      }
    }
  }

  /** Expects both this copy and its state to equal the leader's state. */
  expectEqualTo(leader: FakeLeader): void {
    const expected = textOf(leader.znodes.values(), leader.sessions.values());
    expect(textOf(this.znodes.values(), this.sessions.values())).toEqual(expected);
    expect(textOf(this.state.znodes(), this.state.sessions())).toEqual(expected);
  }
}

export function expectState(state: ZooKeeperState, leader: FakeLeader): void {
  new AppliedCopy(state).expectEqualTo(leader);
}

/** Returns the error with which an operation rejects. */
export async function refusalOf(operation: Promise<unknown>): Promise<MigrationError> {
  return operation.then(
    () => Promise.reject(new Error('the operation was not refused')),
    (error: unknown) => error as MigrationError,
  );
}

function textOf(znodes: Iterable<ImportedZnode>, sessions: Iterable<ImportedSession>): string[] {
  const plain = [...znodes].map(({ data, ...fields }) => ({ ...fields, data: data === null ? null : Buffer.from(data).toString('hex') }));
  return [...plain, ...sessions].map((item) => JSON.stringify(Object.entries(item).sort(), showBigint)).sort();
}

function showBigint(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}
