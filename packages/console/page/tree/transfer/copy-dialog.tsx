import type { JSX } from 'preact';
import { Form, moveUnsaved, useForm } from '../unsaved';
import { copyDestinationOf } from './check-path';
import { DestinationField } from './destination-field';
import { previewCopy } from './previews';
import { Checkbox } from './task-dialog';
import { WriteDialog } from './write-dialog';

export interface CopyDialogProps {
  readonly path: string;
  readonly isMove: boolean;
  readonly onClose: () => void;
}

interface CopyInput {
  readonly typed: string;
  readonly keepsAcls: boolean;
}

export const copyForm = new Form<CopyInput>('Copy');
export const moveForm = new Form<CopyInput>('Move');

/** Copies or moves a znode with its descendants. */
export function CopyDialog({ path, isMove, onClose }: CopyDialogProps): JSX.Element {
  const form = isMove ? moveForm : copyForm;
  const [{ typed, keepsAcls }, update] = useForm(form, path, { typed: isMove ? path : `${path}-copy`, keepsAcls: true });
  const verb = isMove ? 'Move' : 'Copy';
  return (
    <WriteDialog
      title={`${verb} ${path}`}
      verb={verb}
      makePreview={(cluster, task) =>
        previewCopy({ source: path, destination: copyDestinationOf(path, typed), isMove, keepsAcls }, cluster, task)
      }
      inputs={[typed, keepsAcls]}
      isEdited={form.has(path)}
      onComplete={(destination) => {
        if (isMove) moveUnsaved(path, destination, form);
      }}
      onClose={onClose}
    >
      <DestinationField value={typed} onChange={(next) => update({ typed: next })} />
      <Checkbox checked={keepsAcls} onChange={(next) => update({ keepsAcls: next })}>
        Keep ACLs
      </Checkbox>
    </WriteDialog>
  );
}
