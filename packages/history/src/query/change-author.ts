import { redactCredentials } from '@grove/tree';
import { EntryKind, OperationField, type ChangeCause, type EntryView, type Identity } from '@grove/wire';
import type { ChangeBatch } from '../history-source';
import type { QueryState } from './query-state';
import { identityBytes } from './response-pages';

const NO_IDENTITIES: readonly Identity[] = [];
const CLUSTER: ChangeAuthor = { cause: 'cluster', sessionId: 0, identities: NO_IDENTITIES };
/** One entry can expire many sessions, so the session is taken from the deleted znode instead. */
const EXPIRY: ChangeAuthor = { cause: 'sessionExpired', sessionId: 0, identities: NO_IDENTITIES };

/** What made a change. */
export interface ChangeAuthor {
  readonly cause: ChangeCause;
  readonly sessionId: number;
  /** The writer's identities, without credential hashes. */
  readonly identities: readonly Identity[];
}

/** Reads the authors of changes from their log entries. */
export class ChangeAuthors {
  private readonly identitiesByText = new Map<string, readonly Identity[]>();
  private lastZxid = -1;
  private last = CLUSTER;

  constructor(private readonly query: QueryState) {}

  /** Returns the author of the changes at a zxid of a batch. The query's log must have loaded that zxid. */
  authorAt(batch: ChangeBatch, zxid: number): ChangeAuthor {
    if (zxid !== this.lastZxid) {
      const entry = this.query.log.entryAt(zxid);
      if (entry?.kind === EntryKind.command) this.last = this.writerOf(batch, zxid, entry);
      else this.last = entry?.kind === EntryKind.sessionExpire ? EXPIRY : CLUSTER;
      this.lastZxid = zxid;
    }
    return this.last;
  }

  private writerOf(batch: ChangeBatch, zxid: number, { sessionId, caller }: EntryView): ChangeAuthor {
    const isClose = this.query.log.writeAt(zxid, 0).operation.field === OperationField.close;
    const credentials = [...((sessionId === 0 ? null : batch.identitiesOf(sessionId, zxid)) ?? []), ...caller];
    const text = JSON.stringify(credentials);
    let identities = this.identitiesByText.get(text);
    if (identities === undefined) {
      identities = redactCredentials(credentials);
      this.query.budget.charge(identities.reduce((bytes, identity) => bytes + 4 * identityBytes(identity), text.length));
      this.identitiesByText.set(text, identities);
    }
    return { cause: isClose ? 'sessionClosed' : 'write', sessionId, identities };
  }
}
