import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { loadChunk } from '../../load-chunk';
import type { Archive } from '../archive/read-archive';
import { isReserved } from '../paths';
import { checkDestination } from './check-path';
import { DestinationField } from './destination-field';
import { openAclNotice, type Preview } from './previews';
import type { AclReader } from './read-subtree';
import type { Task } from './task';
import { Checkbox } from './task-dialog';
import { WriteDialog } from './write-dialog';
import { planWrites } from './write-plan';
import { pathIn } from './znode-record';

/** Imports a zip file: an export of the console, or any directory that `grove import` accepts. */
export function ImportDialog({ path, onClose }: { readonly path: string; readonly onClose: () => void }): JSX.Element {
  const [file, setFile] = useState<File | undefined>(undefined);
  const [typed, setTyped] = useState(path);
  const [keepsAcls, setKeepsAcls] = useState(true);
  const [unwraps, setUnwraps] = useState(true);
  /** The parsed file. It is kept so that the confirmation imports exactly what the preview showed. */
  const parsed = useRef<{ readonly file: File; readonly unwraps: boolean; readonly archive: Archive } | null>(null);

  const makePreview = async (acls: AclReader, task: Task): Promise<Preview> => {
    if (file === undefined) throw new Error('Choose a zip file.');
    const destination = checkDestination(typed.replace(/(.)\/$/, '$1'));
    if (parsed.current?.file !== file || parsed.current.unwraps !== unwraps) {
      const { readArchive } = await loadChunk('the zip reader', import('../archive/read-archive'));
      parsed.current = { file, unwraps, archive: await readArchive(file, unwraps) };
    }
    const { records: all, notices } = parsed.current.archive;
    const records = all
      .filter((record) => !isReserved(pathIn(destination, record.path)))
      .map((record) => (keepsAcls ? record : { ...record, acl: undefined }));
    const plan = await planWrites(records, destination, acls, task);
    const hasOpenAcls = plan.steps.some(({ action }, index) => action === 'create' && records[index]?.acl === undefined);
    return {
      plan,
      source: null,
      needsConsent: plan.isOccupied,
      notices: [
        ...notices,
        ...(records.length < all.length ? [{ text: '/zookeeper is reserved by Grove and is skipped.' }] : []),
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
      onClose={onClose}
    >
      <label class="field">
        Zip file, exported by the console or made from a directory
        <input type="file" accept=".zip,application/zip" onChange={({ currentTarget }) => setFile(currentTarget.files?.[0])} />
      </label>
      <DestinationField value={typed} onChange={setTyped} />
      <Checkbox checked={unwraps} onChange={setUnwraps}>
        If the file contains a single directory, import its contents
      </Checkbox>
      <Checkbox checked={keepsAcls} onChange={setKeepsAcls}>
        Keep ACLs, if the file has them
      </Checkbox>
    </WriteDialog>
  );
}
