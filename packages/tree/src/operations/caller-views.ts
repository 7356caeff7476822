import { ErrorCode, OperationField, type OperationReader } from '@grove/wire';
import { writeUtf8 } from '../memory/utf8';
import { SubtreeFlag } from '../policy/grants';
import type { ResolvedPrincipal } from '../policy/principals';
import type { SessionTable } from '../state/session-table';
import { Visibility, type EntryView, type PolicyView, type ReadCaller } from '../types';
import { Permission, type AccessCheck } from './access-check';
import { rightToRead } from './command-executor';
import { isRead } from './operation';

const NO_IDENTITIES: readonly string[] = [];

/** Evaluates the access policy outside the execution of an operation, namely for watch events, logins and replayed responses. */
export class CallerViews {
  /** The most recently checked path. Its encoded form is cached, because the same change is checked for many watchers. */
  private path = '';
  private pathBytes = new Uint8Array(1024);
  private pathLength = 0;

  constructor(
    private readonly sessions: SessionTable,
    private readonly access: AccessCheck,
    private readonly decoder: OperationReader,
  ) {}

  get policy(): PolicyView | null {
    return this.access.policyZnode.policy;
  }

  principalOf({ sessionId, identities }: ReadCaller): ResolvedPrincipal {
    return this.access.policyZnode.principals.of(this.sessions.get(sessionId)?.identities ?? NO_IDENTITIES, identities);
  }

  /** Returns the caller's principal before the policy was written at `zxid`. It is known only for the latest write. */
  principalBefore(zxid: number, { sessionId, identities }: ReadCaller): ResolvedPrincipal | undefined {
    if (this.policy?.zxid !== zxid) return undefined;
    return this.access.policyZnode.previousPrincipals?.of(this.sessions.get(sessionId)?.identities ?? NO_IDENTITIES, identities);
  }

  /** Returns how much of the znode at `path` the caller may see, as a `Visibility` value. */
  visibilityOf(path: string, caller: ReadCaller): number {
    const grants = this.policy === null ? null : this.principalOf(caller).grants;
    if (grants === null) return Visibility.full;
    if (path !== this.path) {
      if (this.pathBytes.length < path.length * 3) this.pathBytes = new Uint8Array(path.length * 3);
      this.pathLength = writeUtf8(path, this.pathBytes, 0);
      this.path = path;
    }
    const bits = grants.at(this.pathBytes, 0, this.pathLength);
    if ((bits & Permission.read) === 0) return (bits & SubtreeFlag.readableBelow) === 0 ? Visibility.none : Visibility.name;
    const hidesChildren =
      (bits & SubtreeFlag.hiddenBelow) !== 0 && grants.exceptionsBelow(this.pathBytes, 0, this.pathLength, false).length > 0;
    return hidesChildren ? Visibility.someChildren : Visibility.full;
  }

  /** Returns true if the log entry is a multi that contains a read which the access policy no longer allows for the caller. */
  readsHidden({ sessionId, caller, buffer, operationStart, operationEnd }: EntryView): boolean {
    const { decoder } = this;
    const grants = this.policy === null ? null : this.principalOf({ sessionId, identities: caller }).grants;
    if (grants === null || decoder.decode(buffer, operationStart, operationEnd) !== ErrorCode.OK) return false;
    const parts = decoder.operation.field === OperationField.multi ? decoder.eachPart() : [];
    return parts.some(
      ({ field, pathStart, pathEnd }) => isRead(field) && (grants.at(buffer, pathStart, pathEnd) & rightToRead(field)) === 0,
    );
  }
}
