import type { Json } from '@grove/wire';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { formatCount } from '../human';
import { useShowMore } from '../show-more';
import { describeIdentity, describePermissions } from '../tree/acl-text';
import { fromBase64 } from '../tree/bytes';
import { UserText } from '../user-text';
import { added, dataDifference, note, removed, type DiffLine } from './data-difference';

const LINES_SHOWN = 30;
const LINE_CHARACTERS_MAX = 2_000;

interface Props {
  /** Undefined if the znode did not exist. */
  readonly before: Json.PastZnode | undefined;
  readonly after: Json.PastZnode | undefined;
  readonly part: 'Data' | 'ACL';
}

/** Shows the difference in the data or the ACL of two versions of a znode. */
export function ZnodeDifference({ before, after, part }: Props): JSX.Element {
  const lines = useMemo(() => {
    if (before?.unreadable === true || after?.unreadable === true) return [note('You may not read one of the two versions.')];
    return part === 'ACL' ? aclDifference(before, after) : dataDifference(bytesOf(before), bytesOf(after));
  }, [before, after, part]);
  const { shown, more } = useShowMore(lines, LINES_SHOWN);
  return (
    <div class="difference" role="group" aria-label={`${part} difference`}>
      {shown.map((line, at) => (
        <Line key={at} line={line} />
      ))}
      {more}
    </div>
  );
}

function Line({ line: { kind, text } }: { readonly line: DiffLine }): JSX.Element {
  const Tag = kind === 'added' ? 'ins' : kind === 'removed' ? 'del' : 'div';
  const hidden = text.length - LINE_CHARACTERS_MAX;
  return (
    <Tag class={`line is-${kind}`}>
      <UserText text={text.slice(0, LINE_CHARACTERS_MAX)} isMultiline />
      {hidden > 0 && <span class="faint">{` … and ${formatCount(hidden)} more characters`}</span>}
    </Tag>
  );
}

function bytesOf(znode: Json.PastZnode | undefined): Uint8Array | null {
  return znode === undefined ? null : fromBase64(znode.data);
}

function aclDifference(before: Json.PastZnode | undefined, after: Json.PastZnode | undefined): readonly DiffLine[] {
  const textsOf = (znode: Json.PastZnode | undefined): ReadonlySet<string> =>
    new Set((znode?.acl ?? []).map((entry) => `${describeIdentity(entry)}: ${describePermissions(entry)}`));
  const [old, current] = [textsOf(before), textsOf(after)];
  const lines = [
    ...[...old].filter((text) => !current.has(text)).map(removed),
    ...[...current].map((text): DiffLine => (old.has(text) ? { kind: 'context', text } : added(text))),
  ];
  const isSame = lines.every(({ kind }) => kind === 'context');
  return isSame ? [...lines, note('The entries are the same. The history does not show changes of passwords.')] : lines;
}
