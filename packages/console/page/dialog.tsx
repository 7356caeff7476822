import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { escapeInvisible } from './invisible-characters';
import { UserText } from './user-text';

/** A modal dialog. Escape closes it and restores the previous focus. */
export function Dialog({
  title,
  onClose,
  isWide = false,
  children,
}: {
  readonly title: string;
  readonly onClose: () => void;
  readonly isWide?: boolean;
  readonly children: ComponentChildren;
}) {
  const element = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={element}
      class={isWide ? 'wide' : ''}
      // Browsers close a dialog on a repeated Escape even if `cancel` is prevented, but only the owner may remove it.
      onClose={() => element.current?.showModal()}
      aria-label={escapeInvisible(title)}
      onCancel={(event: Event) => {
        event.preventDefault();
        onClose();
      }}
    >
      <h2>
        <UserText text={title} />
      </h2>
      {children}
    </dialog>
  );
}
