import type { Json } from '@grove/wire';
import { useRef, useState } from 'preact/hooks';
import { CallError } from '../calls';
import { usePolling } from '../cluster/use-polling';
import { useKeys } from '../keys';
import { ErrorNote } from '../components';
import { HistoryTab } from '../history/history-tab';
import { go, hashOf } from '../route';
import { useStore } from '../store';
import { Tabs } from '../tabs';
import { UserText } from '../user-text';
import { AclTab } from './acl/acl-tab';
import { ChildrenTab } from './children/children-tab';
import { CreateDialog, createForm } from './create-dialog';
import { DataView } from './data-view';
import { DeleteDialog } from './delete-dialog';
import { editForm, Editor } from './editing/editor';
import { callInOrder } from './in-order';
import { LostEdit } from './lost-edit';
import { ancestorsOf, isReserved, nameOf } from './paths';
import { StatView } from './stat-view';
import { CopyDialog, copyForm, moveForm } from './transfer/copy-dialog';
import { ExportDialog } from './transfer/export-dialog';
import { ImportDialog, importForm } from './transfer/import-dialog';
import { unsaved, type Form } from './unsaved';
import { isEphemeral } from './znode';
import { znodeTab, znodeTabs } from './znode-tab';

type OpenDialog = 'create' | 'delete' | 'copy' | 'move' | 'export' | 'import';

/** The dialogs that take input. One that has unsaved input opens with its znode. */
const dialogForms = new Map<OpenDialog | null, Form<object>>([
  ['create', createForm],
  ['copy', copyForm],
  ['move', moveForm],
  ['import', importForm],
]);

/**
 * The znode is polled rather than watched, because a watch would occupy one of the six connections per server that the browser shares among
 * all tabs.
 */
const pollIntervalMs = 250;

/** Live view of a znode's data, children, ACL and history. */
export function ZnodeView({ path }: { readonly path: string }) {
  const { znode, changes, error } = useZnode(path);
  const tab = useStore(znodeTab);
  const article = useRef<HTMLElement>(null);
  useStore(unsaved);
  const [isEditing, setEditing] = useState(() => editForm.has(path));
  const [open, setOpen] = useState(() => [...dialogForms].find(([, form]) => form.has(path))?.[0] ?? null);
  const edit = (): void => {
    znodeTab.set('Data');
    setEditing(true);
  };
  const stopEditing = (): void => {
    setEditing(false);
    // Closing the editor removes the focused element.
    article.current?.querySelector<HTMLElement>('[role=tab][aria-selected=true]')?.focus();
  };
  const close = (): void => {
    dialogForms.get(open)?.discard(path);
    setOpen(null);
  };
  const stat = znode?.stat;
  const isGone = error instanceof CallError && error.reason === 'NONODE';
  const exists = znode !== null && !isGone;
  const mayHaveChildren = exists && !isEphemeral(stat);
  // The root and the reserved /zookeeper subtree cannot be deleted.
  const mayDelete = exists && path !== '/' && !isReserved(path);
  const isOrdinary = mayHaveChildren && !isReserved(path);
  const subtreeActions = [
    ['copy', 'Copy', 'Copy this subtree', isOrdinary && path !== '/'],
    ['move', 'Move', 'Move or rename this subtree', isOrdinary && path !== '/'],
    ['export', 'Export', 'Download this subtree as a zip file', isOrdinary],
    ['import', 'Import', 'Import a zip file', !isEphemeral(stat) && !isReserved(path)],
  ] as const;
  const openByKey = (act: () => void) => () => {
    // On a narrow screen the tree hides the details pane, so show the znode before acting on it.
    if (article.current?.offsetParent === null) go('tree', path);
    else act();
  };
  useKeys({
    ...(exists && { e: openByKey(edit) }),
    ...(mayHaveChildren && { n: openByKey(() => setOpen('create')) }),
    ...(mayDelete && { Delete: openByKey(() => setOpen('delete')) }),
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
        <button type="button" disabled={!exists} onClick={edit} title="Edit data (e)">
          Edit
        </button>
        <button type="button" disabled={!mayHaveChildren} onClick={() => setOpen('create')} title="Create a child znode (n)">
          New child
        </button>
        <button type="button" class="danger" disabled={!mayDelete} onClick={() => setOpen('delete')} title="Delete this znode (Delete)">
          Delete
        </button>
        <div class="actions subtree-actions" role="group" aria-label="Subtree">
          {subtreeActions.map(([dialog, label, title, isEnabled]) => (
            <button key={dialog} type="button" disabled={!isEnabled} onClick={() => setOpen(dialog)} title={title}>
              {label}
            </button>
          ))}
        </div>
      </div>
      <Tabs label="Znode details" names={znodeTabs} selected={tab} onSelect={(name) => znodeTab.set(name)}>
        {tab === 'Data' &&
          (isGone && znode !== null ? (
            <p class="warning">This znode was deleted. Showing its last known state.</p>
          ) : (
            <ErrorNote error={error} />
          ))}
        {tab === 'Data' && error !== null && znode === null && <LostEdit path={path} />}
        {tab === 'Data' && znode !== null && (
          <>
            {isEditing && (!isGone || editForm.has(path)) ? (
              <Editor path={path} current={znode} onClose={stopEditing} />
            ) : (
              <section class={changes === 0 ? '' : flashes[changes % 2]} aria-label="Value" aria-live="polite">
                <DataView znode={znode} />
              </section>
            )}
            {stat !== undefined && <StatView stat={stat} />}
          </>
        )}
        {tab === 'Children' && <ChildrenTab path={path} />}
        {tab === 'ACL' && <AclTab path={path} />}
        {tab === 'History' && <HistoryTab path={path} />}
      </Tabs>
      {open === 'create' && <CreateDialog parent={path} onClose={close} />}
      {open === 'delete' && <DeleteDialog path={path} onClose={close} />}
      {(open === 'copy' || open === 'move') && <CopyDialog path={path} isMove={open === 'move'} onClose={close} />}
      {open === 'export' && <ExportDialog path={path} onClose={close} />}
      {open === 'import' && <ImportDialog path={path} onClose={close} />}
    </article>
  );
}

/** Two class names for the highlight animation. They are used alternately, because a CSS animation restarts only if the class changes. */
const flashes = ['flash', 'flash-again'];

interface Current {
  /** The znode as of the last successful read, or null before the first successful read. */
  readonly znode: Json.GetDataResponse | null;
  /** Number of data changes since the view opened. */
  readonly changes: number;
  readonly error: unknown;
}

/** Reads a znode and reloads it when it changes. */
function useZnode(path: string): Current {
  const [current, setCurrent] = useState<Current>({ znode: null, changes: 0, error: null });
  /** The stat of the last read, or null if that read failed. */
  const read = useRef<Json.Stat | null>(null);
  usePolling(
    pollIntervalMs,
    async (signal) => {
      try {
        if (read.current !== null) {
          const { stat } = await callInOrder('Exists', { path }, signal);
          if (isSame(stat, read.current)) return;
        }
        const znode = await callInOrder('GetData', { path }, signal);
        if (signal.aborted) return;
        read.current = znode.stat ?? null;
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
function isSame(one: Json.Stat | undefined, other: Json.Stat): boolean {
  return one?.mzxid === other.mzxid && one.pzxid === other.pzxid && one.aversion === other.aversion;
}
