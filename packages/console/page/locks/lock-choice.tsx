import { useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { MOSTLY_RESTING, useRepeatedly } from '../cluster/use-repeatedly';
import { whole } from '../human';
import { hashOf } from '../route';
import { busiestLocks, type BusyLocks } from './busy-locks';
import { recentLocks } from './recent-locks';

const ASK_EVERY_MS = 5_000;

/** Sidebar that lists active and recently viewed locks. */
export function LockChoice({ chosen }: { readonly chosen: string }): JSX.Element {
  const [busy, setBusy] = useState<BusyLocks | 'untold' | null>(null);
  useRepeatedly(
    ASK_EVERY_MS,
    async (signal) => {
      // A user who may not list sessions can still enter a path.
      const locks = await busiestLocks().catch(() => 'untold' as const);
      if (!signal.aborted) setBusy(locks);
    },
    [],
    MOSTLY_RESTING,
  );
  const locks = busy === 'untold' || busy === null ? [] : busy.locks;
  const recent = recentLocks().filter((path) => !locks.some((lock) => lock.path === path));
  return (
    <nav class="lock-choice" aria-label="Locks">
      <h2>Active locks</h2>
      {busy === null && <p class="faint">Looking for locks…</p>}
      {busy === 'untold' && <p class="faint">Could not list active locks. Enter a lock path instead.</p>}
      {busy !== 'untold' && busy?.locks.length === 0 && <p class="faint">{noneText(busy)}</p>}
      <ul>
        {locks.map(({ path, places }) => (
          <li key={path}>
            <LockLink path={path} chosen={chosen} note={places === 1 ? 'held' : `${whole(places - 1)} queued`} />
          </li>
        ))}
      </ul>
      {recent.length > 0 && (
        <>
          <h2>Recently viewed</h2>
          <ul>
            {recent.map((path) => (
              <li key={path}>
                <LockLink path={path} chosen={chosen} />
              </li>
            ))}
          </ul>
        </>
      )}
    </nav>
  );
}

function noneText({ sessions, isWhole }: BusyLocks): string {
  if (isWhole) return 'No locks are held.';
  return `No locks found in the first ${whole(sessions)} sessions (up to 100 znodes each). Enter a lock path instead.`;
}

function LockLink({ path, chosen, note }: { readonly path: string; readonly chosen: string; readonly note?: string }): JSX.Element {
  return (
    <a href={hashOf('locks', path)} aria-current={path === chosen ? 'true' : undefined}>
      <span class="path">{path}</span>
      {note !== undefined && <span class="faint">{note}</span>}
    </a>
  );
}
