import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { escapeInvisible } from './invisible-characters';
import { navigationGuards } from './route';
import { UserText } from './user-text';

export interface DialogProps {
  readonly title: string;
  readonly onClose: () => void;
  readonly isWide?: boolean;
  /** True if closing would lose the user's input. Escape, the browser's Back button and closing the page then ask first. */
  readonly isEdited?: boolean;
  /** True while a write is in progress. The dialog stays open, so that it can report the outcome. */
  readonly isBusy?: boolean;
  /** Called instead of `onClose` while the dialog is busy. */
  readonly onStop?: () => void;
  readonly children: ComponentChildren;
}

/** A modal dialog. Escape closes it and restores the previous focus. */
export function Dialog({ title, onClose, isWide = false, isEdited = false, isBusy = false, onStop, children }: DialogProps): JSX.Element {
  const element = useRef<HTMLDialogElement>(null);
  const [isAsking, setAsking] = useState(false);
  // The browser restores the focus only if the dialog is closed before it is removed, which is too early for the cleanup of `useEffect`.
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  useLayoutEffect(() => {
    if (!isEdited && !isBusy) return undefined;
    const ask = (): void => setAsking(!isBusy);
    const confirmUnload = (event: Event): void => event.preventDefault();
    navigationGuards.add(ask);
    addEventListener('beforeunload', confirmUnload);
    return () => {
      navigationGuards.delete(ask);
      removeEventListener('beforeunload', confirmUnload);
    };
  }, [isEdited, isBusy]);
  const dismiss = (event: Event): void => {
    // A file input also fires `cancel`, if the user closes its picker.
    if (event.target !== event.currentTarget) return;
    event.preventDefault();
    if (isBusy) onStop?.();
    else if (isEdited) setAsking(true);
    else onClose();
  };
  const discard = (event: Event): void => {
    // Each dialog restores the focus when it closes, so the question must close first.
    (event.currentTarget as Element).closest('dialog')?.close();
    onClose();
  };
  return (
    <>
      <dialog
        ref={element}
        class={isWide ? 'wide' : ''}
        tabIndex={-1}
        // Browsers close a dialog on a repeated Escape even if `cancel` is prevented, but only the owner may remove it.
        onClose={() => element.current?.showModal()}
        aria-label={escapeInvisible(title)}
        onCancel={dismiss}
        onKeyDown={(event) => {
          // Handling the key keeps the browser from closing and reopening the dialog, which would move the focus.
          if (event.key !== 'Escape' || event.isComposing) return;
          event.preventDefault();
          event.currentTarget.dispatchEvent(new Event('cancel'));
        }}
      >
        <h2>
          <UserText text={title} />
        </h2>
        {children}
      </dialog>
      {isAsking && (
        <Dialog title="Discard your changes?" onClose={() => setAsking(false)}>
          <div class="actions">
            <button type="button" autofocus onClick={() => setAsking(false)}>
              Keep editing
            </button>
            <button type="button" class="danger" onClick={discard}>
              Discard
            </button>
          </div>
        </Dialog>
      )}
    </>
  );
}
