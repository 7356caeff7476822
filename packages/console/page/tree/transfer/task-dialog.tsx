import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { ErrorNote } from '../../components';
import { Dialog } from '../../dialog';
import { formatCount } from '../../human';
import { PathText, UserText } from '../../user-text';
import type { Notice } from './notice';
import type { TaskRunner } from './use-task';

const pathsShown = 200;

export interface TaskDialogProps {
  readonly title: string;
  readonly runner: TaskRunner;
  /** The form's submit button, if it has one. */
  readonly action: { readonly label: string; readonly isDanger?: boolean; readonly isDisabled?: boolean; readonly run: () => void } | null;
  readonly closeLabel?: string;
  readonly isEdited?: boolean;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** A dialog that shows the progress of a task. While the task runs, Escape stops it and leaves the dialog open for its report. */
export function TaskDialog({
  title,
  runner,
  action,
  closeLabel = 'Cancel',
  isEdited = false,
  onClose,
  children,
}: TaskDialogProps): JSX.Element {
  const { progress, error, stop } = runner;
  const isRunning = progress !== null;
  const close = useRef<HTMLButtonElement>(null);
  // A task disables the control that started it. The focus goes to Stop, so that a repeated Enter cannot confirm a preview unseen.
  useEffect(() => {
    if (isRunning || document.activeElement?.matches('dialog') === true) close.current?.focus();
  }, [isRunning, action?.label]);
  return (
    <Dialog title={title} onClose={onClose} isWide isEdited={isEdited} isBusy={isRunning} onStop={stop}>
      <form
        class="stack"
        onSubmit={(event) => {
          event.preventDefault();
          action?.run();
        }}
      >
        <fieldset class="stack plain" disabled={isRunning}>
          {children}
        </fieldset>
        {isRunning && (
          <label class="field">
            {progress.label}
            {progress.done > 0 && `: ${formatCount(progress.done)}`}
            {progress.done > 0 && progress.total > 0 && ` of ${formatCount(progress.total)}`} …
            {progress.total > 0 ? <progress key="known" value={progress.done} max={progress.total} /> : <progress key="unknown" />}
          </label>
        )}
        <ErrorNote error={error} />
        <div class="actions">
          <button type="button" onClick={isRunning ? stop : onClose} ref={close}>
            {isRunning ? 'Stop' : closeLabel}
          </button>
          {action !== null && (
            <button
              type="submit"
              class={action.isDanger === true ? 'danger' : 'main'}
              disabled={isRunning || action.isDisabled === true}
              // The second click of a double click would confirm the preview that the first click requested.
              onClick={(event) => event.detail > 1 && event.preventDefault()}
            >
              {action.label}
            </button>
          )}
        </div>
      </form>
    </Dialog>
  );
}

export function Notices({ notices }: { readonly notices: readonly Notice[] }): JSX.Element {
  return (
    <>
      {notices.map(({ text, paths, isOmission = false, isWarning = isOmission }) => {
        const tone = isWarning ? 'warning' : '';
        if (paths === undefined)
          return (
            <p key={text} class={tone}>
              <UserText text={text} />
            </p>
          );
        if (paths.length === 0) return null;
        return (
          <details key={text} class={tone} open={isWarning}>
            <summary>
              {text} ({formatCount(paths.length)})
            </summary>
            <ul class="path-list" tabIndex={0}>
              {paths.slice(0, pathsShown).map((path) => (
                <li key={path} class="path">
                  <PathText path={path} />
                </li>
              ))}
              {paths.length > pathsShown && <li>and {formatCount(paths.length - pathsShown)} more</li>}
            </ul>
          </details>
        );
      })}
    </>
  );
}

export function Checkbox(props: {
  readonly checked: boolean;
  readonly onChange: (checked: boolean) => void;
  readonly children: ComponentChildren;
}): JSX.Element {
  return (
    <label>
      <input type="checkbox" checked={props.checked} onChange={({ currentTarget }) => props.onChange(currentTarget.checked)} />{' '}
      {props.children}
    </label>
  );
}
