import type { Json } from '@grove/wire';
import type { JSX } from 'preact';
import { Ago, PathLink } from '../components';
import { countText } from '../count-text';
import { formatCount } from '../human';
import { hashOf } from '../route';
import { useShowMore } from '../show-more';
import { isReserved } from '../tree/paths';
import { isEphemeral } from '../tree/znode';
import { UserText } from '../user-text';
import { Disclosure } from './disclosure';
import { verbOf, type HistoryEntry, type ListedChange } from './history-entry';
import { LocalTime } from './local-time';
import type { RestoreMoment } from './restore-target';
import { ZnodeDifference } from './znode-difference';

const CHANGES_SHOWN = 20;
/** A difference between values with more base64 characters than this is computed only on request. */
const OPEN_CHARACTERS_MAX = 16_000;

const causes: Readonly<Record<Json.ChangeCause, string>> = {
  CHANGE_CAUSE_UNSPECIFIED: 'unknown cause',
  CHANGE_CAUSE_WRITE: 'client write',
  CHANGE_CAUSE_SESSION_CLOSED: 'session closed',
  CHANGE_CAUSE_SESSION_EXPIRED: 'session expired or terminated',
  CHANGE_CAUSE_CLUSTER: 'by the cluster',
};

interface Props {
  readonly entry: HistoryEntry;
  readonly onRestore: (moment: RestoreMoment) => void;
}

/** One entry of the history: what changed, when and by whom, with the differences and the restore buttons. */
export function EntryView({ entry, onRestore }: Props): JSX.Element {
  const { newest, oldest, roots, count, writes, type, summary } = entry;
  const { timeMs, cause, sessionId, identities } = newest;
  const tone = type === 'CHANGE_TYPE_DELETED' ? 'deleted' : type === 'CHANGE_TYPE_CREATED' ? 'created' : 'changed';
  const mayRestore = !isOnlyEphemeral(entry) && roots.some(({ path }) => !isReserved(path));
  return (
    <li class={`history-entry is-${tone}`}>
      <div class="entry-head">
        <p class="entry-summary">
          {summary.map(([before, path, after], at) => [
            at > 0 && ', ',
            `${before} `,
            <PathLink path={path} />,
            after !== '' && ` ${after}`,
          ])}
        </p>
        {mayRestore && (
          <div class="actions" role="group" aria-label="Restore">
            <button type="button" title="Preview a restore of the state before this change" onClick={() => onRestore('before')}>
              Restore to before
            </button>
            {tone !== 'deleted' && (
              <button type="button" title="Preview a restore of the state after this change" onClick={() => onRestore('after')}>
                Restore this version
              </button>
            )}
          </div>
        )}
      </div>
      <p class="entry-facts">
        <span>
          <LocalTime ms={timeMs} /> (<Ago ms={timeMs} />)
        </span>
        <span>{writes === 1 ? `zxid ${newest.zxid}` : `${countText(writes, 'write')}, zxid ${oldest.zxid} to ${newest.zxid}`}</span>
        <span>{causes[cause]}</span>
        {sessionId !== '0' && <a href={hashOf('sessions', `/${sessionId}`)}>session {sessionId}</a>}
        {identities.map(({ scheme, id }, at) => (
          <UserText key={at} text={`${scheme}:${scheme === 'digest' ? id.replace(/:x$/, '') : id}`} />
        ))}
      </p>
      {count === 1 ? (
        <SingleChange change={newest} />
      ) : (
        <Disclosure summary={countText(count, 'change')}>
          <ChangeList entry={entry} />
        </Disclosure>
      )}
    </li>
  );
}

/** Returns true if the entry concerns only ephemeral znodes, which a restore leaves to their sessions. */
function isOnlyEphemeral({ kept, count }: HistoryEntry): boolean {
  return kept.length === count && kept.every(({ before, after }) => isEphemeral((after ?? before)?.stat));
}

function SingleChange({ change }: { readonly change: ListedChange }): JSX.Element | null {
  if (!hasDetails(change)) return null;
  const isLarge = (change.before?.data.length ?? 0) + (change.after?.data.length ?? 0) > OPEN_CHARACTERS_MAX;
  const details = <ChangeDetails change={change} />;
  return isLarge && change.type !== 'CHANGE_TYPE_ACL_CHANGED' ? <Disclosure summary="Show the data">{details}</Disclosure> : details;
}

function hasDetails({ type, before, after, hasData }: ListedChange): boolean {
  if (type === 'CHANGE_TYPE_SEQUENCE_ADVANCED') return false;
  if (type === 'CHANGE_TYPE_ACL_CHANGED') return true;
  return hasData && (type === 'CHANGE_TYPE_DATA_CHANGED' || ((before ?? after)?.data ?? '') !== '');
}

function ChangeDetails({ change: { type, before, after } }: { readonly change: Json.Change }): JSX.Element {
  return <ZnodeDifference before={before} after={after} part={type === 'CHANGE_TYPE_ACL_CHANGED' ? 'ACL' : 'Data'} />;
}

function ChangeList({ entry: { kept, count } }: { readonly entry: HistoryEntry }): JSX.Element {
  const { shown, more } = useShowMore(kept, CHANGES_SHOWN);
  return (
    <div class="change-list">
      {shown.map((change) => {
        const title = (
          <>
            {verbOf(change.type)} <PathLink path={change.path} />
          </>
        );
        return hasDetails(change) ? (
          <Disclosure key={change.cursor} summary={title}>
            <ChangeDetails change={change} />
          </Disclosure>
        ) : (
          <p key={change.cursor}>{title}</p>
        );
      })}
      {more}
      {more === null && count > kept.length && (
        <p class="faint">{`${formatCount(count - kept.length)} more are not listed. Open a path to see its history, even if the znode was deleted.`}</p>
      )}
    </div>
  );
}
