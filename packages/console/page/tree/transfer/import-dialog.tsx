import { absolutePath, countersOfNames, isReserved, type Cluster } from '@grove/subtree';
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { loadChunk } from '../../load-chunk';
import type { Archive } from '../archive/read-archive';
import { Form, useForm } from '../unsaved';
import { importDestinationOf } from './check-path';
import { DestinationField } from './destination-field';
import { openAclNotice, previewWrites, type Preview } from './previews';
import type { Task } from './task';
import { Checkbox } from './task-dialog';
import { WriteDialog } from './write-dialog';

interface ImportInput {
  readonly file: File | undefined;
  readonly typed: string;
  readonly keepsAcls: boolean;
  readonly unwraps: boolean;
}

export const importForm = new Form<ImportInput>('Import');

/** Imports a zip file: an export of the console, or any directory that `grove import` accepts. */
export function ImportDialog({ path, onClose }: { readonly path: string; readonly onClose: () => void }): JSX.Element {
  const initial = { file: undefined, typed: path.replace(/\/?$/, '/'), keepsAcls: true, unwraps: true };
  const [{ file, typed, keepsAcls, unwraps }, update] = useForm(importForm, path, initial);
  const showFile = (input: HTMLInputElement | null): void => {
    if (file === undefined || input?.files?.length !== 0) return;
    const chosen = new DataTransfer();
    chosen.items.add(file);
    input.files = chosen.files;
  };
  /** The parsed file. It is kept so that the confirmation imports exactly what the preview showed. */
  const parsed = useRef<{ readonly file: File; readonly unwraps: boolean; readonly archive: Archive } | null>(null);

  const makePreview = async (cluster: Cluster, task: Task): Promise<Preview> => {
    if (file === undefined) throw new Error('Choose a zip file.');
    if (parsed.current?.file !== file || parsed.current.unwraps !== unwraps) {
      const { readArchive } = await loadChunk('the zip reader', import('../archive/read-archive'));
      parsed.current = { file, unwraps, archive: await readArchive(file, unwraps) };
    }
    const { records: all, notices, source } = parsed.current.archive;
    const destination = importDestinationOf(source, unwraps ? typed : typed.replace(/\/?$/, '/'));
    const counters = countersOfNames(all.map((record) => record.path));
    const znodes = all
      .map((record) => ({ counter: counters.get(record.path || '/') ?? 0, ...record }))
      .map((record) => ({ ...record, path: absolutePath(destination, record.path), ...(!keepsAcls && { acl: undefined }) }))
      .filter(({ path: each }) => !isReserved(each));
    const preview = await previewWrites(cluster, znodes, destination, null, task);
    const hasOpenAcls = preview.steps.some(({ action, znode }) => action === 'create' && znode.acl === undefined);
    return {
      ...preview,
      needsConsent: preview.isOccupied,
      notices: [
        ...notices,
        ...(znodes.length < all.length ? [{ text: '/zookeeper is reserved by Grove and is skipped.' }] : []),
        ...(hasOpenAcls ? [openAclNotice] : []),
      ],
    };
  };

  return (
    <WriteDialog
      title="Import a zip file"
      verb="Import"
      makePreview={makePreview}
      inputs={[file, typed, keepsAcls, unwraps]}
      isEdited={importForm.has(path)}
      onClose={onClose}
    >
      <label class="field">
        Zip file, exported by the console or made from a directory
        <input
          type="file"
          accept=".zip,application/zip"
          ref={showFile}
          onChange={({ currentTarget }) => update({ file: currentTarget.files?.[0] })}
        />
      </label>
      <DestinationField value={typed} onChange={(next) => update({ typed: next })} />
      <p class="faint note">If the path ends with /, an export keeps the name of its root.</p>
      <Checkbox checked={unwraps} onChange={(next) => update({ unwraps: next })}>
        If the file contains a single directory, import its contents
      </Checkbox>
      <Checkbox checked={keepsAcls} onChange={(next) => update({ keepsAcls: next })}>
        Keep ACLs, if the file has them
      </Checkbox>
    </WriteDialog>
  );
}
