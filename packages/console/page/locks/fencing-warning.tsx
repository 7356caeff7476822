import type { JSX } from 'preact';

/** Explains the limit of mutual exclusion (guarantee P12) before a lock is taken from its holder. */
export function FencingWarning(): JSX.Element {
  return (
    <p class="warning">
      <strong>The previous holder may still be running.</strong> The next waiter can acquire the lock before the holder detects the loss. In
      that interval, only fencing tokens protect the resource. If you can, stop the client instead.
    </p>
  );
}
