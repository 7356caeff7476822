import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Closing } from './close-session';

/** Holds the state of a dialog that takes locks from their holders. `controls` offers to force that, and shows the wait (P12). */
export function useClosing(): { readonly closing: Required<Closing>; readonly controls: JSX.Element } {
  const [force, setForce] = useState(false);
  const [seconds, onWait] = useState<number | null>(null);
  const [closed] = useState(() => new AbortController());
  useEffect(() => () => closed.abort(), []);
  const controls =
    seconds !== null ? (
      <p role="status">
        Waiting about {seconds} s until no lock is valid. The session is already refused, and ends even if you close this dialog.
      </p>
    ) : (
      <>
        <label>
          <input type="checkbox" checked={force} onChange={(event) => setForce(event.currentTarget.checked)} /> Force: release at once
        </label>
        {force && (
          <p class="warning">
            <strong>The previous holder may still be running.</strong> The next waiter can acquire the lock before the holder detects the
            loss. In that interval, only fencing tokens protect the resource.
          </p>
        )}
      </>
    );
  return { closing: { force, signal: closed.signal, onWait }, controls };
}
