import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';

interface Props {
  readonly summary: ComponentChildren;
  readonly isOpenAtFirst?: boolean;
  readonly children: ComponentChildren;
}

/** A collapsible section whose content is rendered only while it is open. */
export function Disclosure({ summary, isOpenAtFirst = false, children }: Props): JSX.Element {
  const [isOpen, setOpen] = useState(isOpenAtFirst);
  return (
    <details class="disclosure" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{summary}</summary>
      {isOpen && children}
    </details>
  );
}
