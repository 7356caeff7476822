import { relativePath } from '@grove/subtree';
import { isMasked } from '@grove/wire/client/rights';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { countText } from '../../count-text';
import { bytes } from '../../human';
import { loadChunk } from '../../load-chunk';
import { nameOf } from '../paths';
import { omissionsIn, type Notice } from './notice';
import { connectCluster } from './connect-cluster';
import { readSubtree } from './previews';
import type { Task } from './task';
import { Checkbox, Notices, TaskDialog } from './task-dialog';
import { useTask } from './use-task';
import { dataBytesOf } from './znode-record';

/** A finished export that waits for the user to download it. */
interface Prepared {
  readonly name: string;
  readonly zip: Blob;
  readonly summary: string;
  readonly notices: readonly Notice[];
}

/** A download's URL must stay valid while the browser asks the user where to save the file. */
const downloadUrlMs = 300_000;

export function ExportDialog({ path, onClose }: { readonly path: string; readonly onClose: () => void }): JSX.Element {
  const runner = useTask();
  const [hasAcls, setHasAcls] = useState(true);
  const [prepared, setPrepared] = useState<Prepared | null>(null);
  const [acceptsOmissions, setAcceptsOmissions] = useState(false);
  const hasOmissions = omissionsIn(prepared?.notices ?? []).length > 0;
  const action =
    prepared === null
      ? { label: 'Preview', run: () => runner.run(async (task) => setPrepared(await prepare(path, hasAcls, task))) }
      : { label: 'Download', isDisabled: hasOmissions && !acceptsOmissions, run: () => download(prepared) };
  const change = (checked: boolean): void => {
    setHasAcls(checked);
    setPrepared(null);
    setAcceptsOmissions(false);
  };
  return (
    <TaskDialog
      title={`Export ${path}`}
      runner={runner}
      action={action}
      closeLabel={prepared === null ? 'Cancel' : 'Close'}
      onClose={onClose}
    >
      <p>
        The zip file contains a directory that <code>grove import</code> accepts, and a metadata file with the ACLs. The console also
        restores kinds and sequence counters from it.
      </p>
      <Checkbox checked={hasAcls} onChange={change}>
        Include ACLs
      </Checkbox>
      {prepared !== null && (
        <section class="stack preview" aria-label="Preview">
          <p role="status">
            <strong>{prepared.name}.zip</strong> ({bytes(prepared.zip.size)}): {prepared.summary}
          </p>
          <Notices notices={prepared.notices} />
          {hasOmissions && (
            <Checkbox checked={acceptsOmissions} onChange={setAcceptsOmissions}>
              Accept an incomplete result
            </Checkbox>
          )}
        </section>
      )}
    </TaskDialog>
  );
}

async function prepare(root: string, hasAcls: boolean, task: Task): Promise<Prepared> {
  const { writeArchive } = await loadChunk('the zip writer', import('../archive/write-archive'));
  const source = { source: root, destination: root, isMove: false, withAcls: hasAcls };
  const { znodes, omissions } = await readSubtree(await connectCluster(task.signal), source, task);
  const records = znodes.map((znode) => ({ ...znode, path: relativePath(root, znode.path) ?? '' }));
  task.report({ label: 'Compressing', done: 0, total: 0 });
  const name =
    nameOf(root)
      .replace(/[^\w-]+/g, '_')
      .replace(/^[_-]+|_$/g, '')
      .slice(0, 64) || 'znodes';
  const zip = new Blob([await writeArchive(name, root, records)], { type: 'application/zip' });
  task.signal.throwIfAborted();
  const withDigest = (masked: boolean): string[] =>
    znodes
      .filter(({ acl = [] }) => acl.some((entry) => entry.identity.scheme === 'digest' && isMasked(entry) === masked))
      .map(({ path }) => path);
  const notices = [
    { text: 'Included', paths: znodes.map(({ path }) => path) },
    ...omissions,
    ...(root === '/' ? [{ text: '/zookeeper is reserved by Grove and is skipped.' }] : []),
    { text: 'Keep the file private. It contains password hashes from these ACLs', paths: withDigest(false), isWarning: true },
    {
      text: 'These ACLs cannot be imported, because their password hashes are masked without the admin permission',
      paths: withDigest(true),
      isOmission: true,
    },
  ];
  return {
    name,
    zip,
    summary: `${countText(records.length, 'znode')} with ${bytes(dataBytesOf(records))} of data.`,
    notices,
  };
}

function download({ name, zip }: Prepared): void {
  const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(zip), download: `${name}.zip` });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), downloadUrlMs);
}
