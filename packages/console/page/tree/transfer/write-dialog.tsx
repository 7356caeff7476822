import type { Cluster, Step } from '@grove/subtree';
import type { Acl } from '@grove/wire';
import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { ErrorNote } from '../../components';
import { countText } from '../../count-text';
import { bytes } from '../../human';
import { go } from '../../route';
import { PathText, UserText } from '../../user-text';
import { applyPreview, type Report } from './apply-preview';
import { omissionsIn, type Notice } from './notice';
import { connectCluster } from './connect-cluster';
import { isCoveredBy, type Preview } from './previews';
import type { Task } from './task';
import { Checkbox, Notices, TaskDialog } from './task-dialog';
import { useTask } from './use-task';
import { dataBytesOf } from './znode-record';

const participles = { Copy: 'Copied', Move: 'Moved', Import: 'Imported' } as const;

export interface WriteDialogProps {
  readonly title: string;
  readonly verb: keyof typeof participles;
  readonly makePreview: (cluster: Cluster, task: Task) => Promise<Preview>;
  /** The values of the form's fields. A change discards the preview. */
  readonly inputs: readonly unknown[];
  readonly isEdited: boolean;
  /** Called after everything has been written. */
  readonly onComplete?: (destination: string) => void;
  readonly onClose: () => void;
  /** The form's fields. */
  readonly children: ComponentChildren;
}

/** The steps of a copy, move or import: a form, a preview, the writes and a report. */
export function WriteDialog({ title, verb, makePreview, inputs, isEdited, onComplete, onClose, children }: WriteDialogProps): JSX.Element {
  const runner = useTask();
  const [acls] = useState(() => new Map<string, readonly Acl[]>());
  const [shown, setShown] = useState<{ readonly preview: Preview; readonly isRepeated: boolean } | null>(null);
  const [hasConsent, setConsent] = useState(false);
  const [acceptsOmissions, setAcceptsOmissions] = useState(false);
  const [report, setReport] = useState<Report | null>(null);
  useLayoutEffect(() => {
    setShown(null);
    runner.clearError();
  }, inputs);

  const advance = async (task: Task): Promise<void> => {
    const cluster = await connectCluster(task.signal, acls);
    // The preview is made again on confirmation, so that current data is written and nothing is overwritten or moved that the user has not seen.
    const preview = await makePreview(cluster, task);
    task.signal.throwIfAborted();
    if (shown !== null && isCoveredBy(preview, shown.preview)) {
      const result = await applyPreview(participles[verb], cluster, preview, task);
      if (result.isComplete) onComplete?.(preview.destination);
      setReport({ ...result, notices: [...result.notices, ...preview.notices] });
    } else {
      setShown({ preview, isRepeated: shown !== null });
      setConsent(false);
      setAcceptsOmissions(false);
    }
  };

  if (shown !== null && report !== null) {
    const open = (): void => {
      onClose();
      go('tree', shown.preview.destination);
    };
    const back = (): void => {
      setShown(null);
      setReport(null);
    };
    const action = report.isComplete ? { label: 'Open destination', run: open } : { label: 'Back', run: back };
    return (
      <TaskDialog title={title} runner={runner} action={action} closeLabel="Close" onClose={onClose}>
        <p class={report.isComplete ? 'success' : 'warning'} role="alert">
          <UserText text={report.summary} />
        </p>
        <ErrorNote error={report.error} />
        <Notices notices={report.notices} />
      </TaskDialog>
    );
  }
  const needsConsent = shown?.preview.needsConsent === true;
  const hasOmissions = omissionsIn(shown?.preview.notices ?? []).length > 0;
  const action = {
    label: shown === null ? 'Preview' : `${verb} ${countText(shown.preview.steps.length, 'znode')}`,
    isDanger: needsConsent,
    isDisabled: (needsConsent && !hasConsent) || (hasOmissions && !acceptsOmissions),
    run: () => runner.run(advance),
  };
  return (
    <TaskDialog title={title} runner={runner} action={action} isEdited={isEdited} onClose={onClose}>
      {children}
      {shown !== null && (
        <section class="stack preview" aria-label="Preview">
          {shown.isRepeated && (
            <p class="warning" role="alert">
              The source or the destination changed after the preview, so nothing was written. Review it and confirm again.
            </p>
          )}
          <PreviewDetails preview={shown.preview} />
          {hasOmissions && (
            <Checkbox checked={acceptsOmissions} onChange={setAcceptsOmissions}>
              Accept an incomplete result
            </Checkbox>
          )}
          {needsConsent && (
            <Checkbox checked={hasConsent} onChange={setConsent}>
              Write into the existing{' '}
              <span class="path">
                <PathText path={shown.preview.destination} />
              </span>
              . Its other znodes are kept.
            </Checkbox>
          )}
        </section>
      )}
    </TaskDialog>
  );
}

/** The details are memoized, because the dialog is rendered on every progress report. */
function PreviewDetails({ preview }: { readonly preview: Preview }) {
  return useMemo(() => detailsOf(preview), [preview]);
}

function detailsOf({ destination, steps, ancestors, moved, isAtomic, notices }: Preview): JSX.Element {
  const pathsOf = (...actions: Step['action'][]): string[] =>
    steps.filter(({ action }) => actions.includes(action)).map(({ path }) => path);
  const changes: readonly Notice[] = [
    { text: 'To overwrite', paths: pathsOf('overwrite'), isWarning: true },
    { text: 'To create', paths: pathsOf('create') },
    { text: 'Already present and left unchanged', paths: pathsOf('unchanged', 'complete') },
    { text: 'Missing parents are created with the default ACL', paths: ancestors.map(({ path }) => path) },
  ];
  const staged = moved === null ? 'in several writes' : 'in several writes. The source is deleted after everything has been copied';
  return (
    <>
      <p role="status">
        <strong>{countText(steps.length, 'znode')}</strong> with {bytes(dataBytesOf(steps.map(({ znode }) => znode)))} of data to{' '}
        <span class="path">
          <PathText path={destination} />
        </span>
        , {isAtomic ? 'in one atomic write' : staged}.
      </p>
      <Notices notices={[...changes, ...notices]} />
    </>
  );
}
