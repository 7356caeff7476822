import { useEffect, useRef, useState } from 'preact/hooks';
import { CallError } from '../calls';
import { usePolling } from '../cluster/use-polling';
import { useKeys } from '../keys';
import { ErrorNote } from '../components';
import { HistoryTab } from '../history/history-tab';
import { go, hashOf } from '../route';
import { useStore } from '../store';
import { Tabs } from '../tabs';
import { UserText } from '../user-text';
import { CreateDialog } from './create-dialog';
import { DataView } from './data-view';
import { DeleteDialog } from './delete-dialog';
import { Editor } from './editor';
import { callInOrder } from './in-order';
import { LostEdit } from './lost-edit';
import { ancestorsOf, nameOf } from './paths';
import { AclView, StatView } from './stat-view';
import { unsaved } from './unsaved';
import { isEphemeral, type Acl, type Stat, type Znode } from './znode';
import { znodeTab, znodeTabs } from './znode-tab';

interface GetAclResponse {
  readonly acl?: readonly Acl[];
  readonly zxid?: string;
}

/**
 * The znode is polled rather than watched, because a watch would occupy one of the six connections per server that the browser shares among
 * all tabs.
 */
const pollIntervalMs = 250;

/** Live view of a znode's data, stat and ACL. */
export function ZnodeView({ path }: { readonly path: string }) {
  const { znode, changes, error } = useZnode(path);
  const acl = useAcl(path, znode?.stat);
  const tab = useStore(znodeTab);
  const article = useRef<HTMLElement>(null);
  const [open, setOpen] = useState<'editor' | 'create' | 'delete' | null>(() => (unsaved.has(path) ? 'editor' : null));
  const close = (): void => setOpen(null);
  const stat = znode?.stat ?? {};
  const isGone = error instanceof CallError && error.reason === 'NONODE';
  const isThere = znode !== null && !isGone;
  const mayHaveChildren = isThere && !isEphemeral(stat);
  // The root and the reserved /zookeeper subtree cannot be deleted.
  const mayDelete = isThere && !/^\/(zookeeper(\/|$)|$)/.test(path);
  const openByKey = (what: typeof open) => () => {
    // On a narrow screen the tree hides the details pane, so show the znode before acting on it.
    if (article.current?.offsetParent === null) go('tree', path);
    else setOpen(what);
  };
  useKeys({
    ...(isThere && { e: openByKey('editor') }),
    ...(mayHaveChildren && { n: openByKey('create') }),
    ...(mayDelete && { Delete: openByKey('delete') }),
  });

  return (
    <article class="znode" ref={article}>
      <a class="back" href={hashOf('tree')}>
        ← Tree
      </a>
      <h1 class="path">
        {ancestorsOf(path).map((ancestor) => (
          <a key={ancestor} href={hashOf('tree', ancestor)}>
            {ancestor !== '/' && <UserText text={nameOf(ancestor)} />}/
          </a>
        ))}
        <UserText text={nameOf(path)} />
      </h1>
      <div class="actions">
        <button type="button" disabled={!isThere} onClick={() => setOpen('editor')} title="Edit data (e)">
          Edit
        </button>
        <button type="button" disabled={!mayHaveChildren} onClick={() => setOpen('create')} title="Create a child znode (n)">
          New child
        </button>
        <button type="button" class="danger" disabled={!mayDelete} onClick={() => setOpen('delete')} title="Delete this znode (Delete)">
          Delete
        </button>
      </div>
      {isGone && znode !== null ? (
        <p class="warning">This znode was deleted. Showing its last known state.</p>
      ) : (
        <ErrorNote error={error} />
      )}
      <Tabs label="Znode details" names={znodeTabs} selected={tab} onSelect={(name) => znodeTab.set(name)}>
        {tab === 'Data' && isGone && znode === null && <LostEdit path={path} />}
        {tab === 'Data' && znode !== null && (
          <>
            {open === 'editor' ? (
              <Editor path={path} current={znode} onClose={close} />
            ) : (
              <section class={changes === 0 ? '' : flashes[changes % 2]} aria-label="Value" aria-live="polite">
                <DataView znode={znode} />
              </section>
            )}
            <StatView stat={stat} />
          </>
        )}
        {tab === 'ACL' && acl !== null && <AclView acl={acl} />}
        {tab === 'History' && <HistoryTab path={path} />}
      </Tabs>
      {open === 'create' && <CreateDialog parent={path} onClose={close} />}
      {open === 'delete' && <DeleteDialog path={path} onClose={close} />}
    </article>
  );
}

/** Two class names for the highlight animation. They are used alternately, because a CSS animation restarts only if the class changes. */
const flashes = ['flash', 'flash-again'];

interface Current {
  /** The znode as of the last successful read, or null before the first successful read. */
  readonly znode: Znode | null;
  /** Number of data changes since the view opened. */
  readonly changes: number;
  readonly error: unknown;
}

/** Reads a znode and reloads it when it changes. */
function useZnode(path: string): Current {
  const [current, setCurrent] = useState<Current>({ znode: null, changes: 0, error: null });
  /** The stat of the last read, or null if that read failed. */
  const read = useRef<Stat | null>(null);
  usePolling(
    pollIntervalMs,
    async (signal) => {
      try {
        if (read.current !== null) {
          const { stat = {} } = await callInOrder<Znode>('Exists', { path }, signal);
          if (isSame(stat, read.current)) return;
        }
        const znode = await callInOrder<Znode>('GetData', { path }, signal);
        if (signal.aborted) return;
        read.current = znode.stat ?? {};
        setCurrent(({ znode: before, changes }) => {
          const isChanged = before !== null && before.stat?.mzxid !== znode.stat?.mzxid;
          return { znode, changes: changes + Number(isChanged), error: null };
        });
      } catch (error) {
        if (signal.aborted) return;
        read.current = null;
        setCurrent((before) => ({ ...before, error }));
      }
    },
    [path],
  );
  return current;
}

/** Returns true if the data, children and ACL are all unchanged. */
function isSame(one: Stat, other: Stat): boolean {
  return one.mzxid === other.mzxid && one.pzxid === other.pzxid && one.aversion === other.aversion;
}

/**
 * Returns the znode's ACL, or null if the ACL is not loaded yet or the caller may not read it. The ACL is reloaded when its version
 * changes. It is also reloaded when the znode's czxid changes, because a recreated znode can have a different ACL with the same version.
 */
function useAcl(path: string, stat: Stat | undefined): readonly Acl[] | null {
  const [acl, setAcl] = useState<readonly Acl[] | null>(null);
  useEffect(() => {
    if (stat === undefined) return undefined;
    const given = new AbortController();
    callInOrder<GetAclResponse>('GetAcl', { path }, given.signal).then(
      (answer) => setAcl(answer.acl ?? []),
      () => {
        if (!given.signal.aborted) setAcl(null);
      },
    );
    return () => given.abort();
  }, [path, stat === undefined, stat?.czxid, stat?.aversion]);
  return acl;
}
