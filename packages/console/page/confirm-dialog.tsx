import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { CallError } from './calls';
import { ErrorNote } from './components';
import { Dialog } from './dialog';

export interface ConfirmDialogProps {
  readonly title: string;
  /** The label of the button that confirms. */
  readonly action: string;
  /** Performs the action. Resolves to null on success, or to the reason why there was nothing to do. */
  readonly perform: () => Promise<string | null>;
  /** Shown if the action fails with NOAUTH. */
  readonly denied: ComponentChildren;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

type State =
  | { readonly step: 'asking' | 'working' }
  | { readonly step: 'failed'; readonly error: unknown }
  | { readonly step: 'obsolete'; readonly reason: string };

/** Asks before a destructive action, and closes after the action has succeeded. Cancel has the initial focus. */
export function ConfirmDialog({ title, action, perform, denied, onClose, children }: ConfirmDialogProps): JSX.Element {
  const [state, setState] = useState<State>({ step: 'asking' });
  const confirm = (): void => {
    setState({ step: 'working' });
    perform().then(
      (reason) => (reason === null ? onClose() : setState({ step: 'obsolete', reason })),
      (error: unknown) => setState({ step: 'failed', error }),
    );
  };
  const error = state.step === 'failed' ? state.error : null;
  return (
    <Dialog title={title} onClose={onClose}>
      {state.step === 'obsolete' ? <p role="status">{state.reason}</p> : children}
      {error instanceof CallError && error.reason === 'NOAUTH' ? (
        <p class="error" role="alert">
          <strong>Permission denied. </strong>
          {denied}
        </p>
      ) : (
        <ErrorNote error={error} />
      )}
      <div class="actions">
        <button type="button" autofocus onClick={onClose}>
          {state.step === 'asking' ? 'Cancel' : 'Close'}
        </button>
        {state.step !== 'obsolete' && (
          <button type="button" class="danger" disabled={state.step === 'working'} onClick={confirm}>
            {action}
          </button>
        )}
      </div>
    </Dialog>
  );
}
