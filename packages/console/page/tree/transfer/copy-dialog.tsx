import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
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

/** Copies or moves a znode with its descendants. */
export function CopyDialog({ path, isMove, onClose }: CopyDialogProps): JSX.Element {
  const [typed, setTyped] = useState(isMove ? path : `${path}-copy`);
  const [keepsAcls, setKeepsAcls] = useState(true);
  const verb = isMove ? 'Move' : 'Copy';
  return (
    <WriteDialog
      title={`${verb} ${path}`}
      verb={verb}
      makePreview={(cluster, task) =>
        previewCopy({ source: path, destination: copyDestinationOf(path, typed), isMove, keepsAcls }, cluster, task)
      }
      inputs={[typed, keepsAcls]}
      onClose={onClose}
    >
      <DestinationField value={typed} onChange={setTyped} />
      <Checkbox checked={keepsAcls} onChange={setKeepsAcls}>
        Keep ACLs
      </Checkbox>
    </WriteDialog>
  );
}
