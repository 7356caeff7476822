import { useEffect, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { readStored, writeStored } from '../browser-storage';
import { ErrorNote } from '../components';
import { countText } from '../count-text';
import { formatCount } from '../human';
import { QueueLink, useQueue } from '../queue-view';
import { go, hashOf } from '../route';
import { PathText } from '../user-text';
import { LockQueue } from './lock-queue';
import { LockTable } from './lock-table';
import { useLocks } from './use-locks';

/** The number of locks that are listed at first, and that each click on the button adds. */
const LOCKS_PER_STEP = 200;
const RECENT_LOCKS_KEY = 'grove-recent-locks';
const RECENT_LOCKS_MAX = 6;

/** The Locks view. It lists all locks, or, if `subpath` is set, shows the queue of that lock and lists the locks below it. */
export function LocksView({ subpath }: { readonly subpath: string }): JSX.Element {
  const path = normalizePath(subpath);
  const [typed, setTyped] = useState(path);
  useEffect(() => {
    setTyped(path);
    if (path !== '') rememberLock(path);
  }, [path]);
  const open = (event: Event): void => {
    event.preventDefault();
    go('locks', typed.trim() === '' ? '' : normalizePath(typed.trim()));
  };
  return (
    <div class="locks-view">
      <form class="lock-path" role="search" onSubmit={open}>
        <label class="field">
          Path of a lock, or of a subtree with locks
          <input
            type="search"
            name="path"
            placeholder="/locks/report"
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            value={typed}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
        </label>
        <button type="submit" class="main">
          Show
        </button>
      </form>
      <Shortcuts path={path} />
      <LocksAt key={path} path={path} />
    </div>
  );
}

function Shortcuts({ path }: { readonly path: string }): JSX.Element | null {
  const recent = recentLocks().filter((other) => other !== path);
  if (path === '' && recent.length === 0) return null;
  return (
    <nav class="lock-shortcuts" aria-label="Other locks">
      {path !== '' && <a href={hashOf('locks')}>All locks</a>}
      {recent.length > 0 && <span class="faint">Recently viewed:</span>}
      {recent.map((other) => (
        <a key={other} class="path" href={hashOf('locks', other)}>
          <PathText path={other} />
        </a>
      ))}
    </nav>
  );
}

function LocksAt({ path }: { readonly path: string }): JSX.Element {
  const [limit, setLimit] = useState(LOCKS_PER_STEP);
  const { read, error } = useLocks(path, limit);
  const { locks = [], count = 0, isComplete = true } = read ?? {};
  const isWorkQueue = useQueue(path).queue !== undefined;
  // A lock usually has no locks below it. Its page then shows only the queue, which reports its own errors.
  const hasList = path === '' || count > 0;
  return (
    <>
      {isWorkQueue && <QueueLink path={path} />}
      {path !== '' && <LockQueue path={path} isHiddenIfFree={hasList || isWorkQueue} />}
      {hasList && <ErrorNote error={error} />}
      {hasList && error !== null && read !== null && <p class="warning">Showing the last known state.</p>}
      {hasList && error === null && read === null && <p class="faint">Looking for locks…</p>}
      {hasList && read !== null && (
        <h2>
          {count > 0 ? countText(count, 'lock') : isComplete ? 'No locks are held' : 'No locks found'}
          {path !== '' && [' below ', <PathText path={path} />]}
        </h2>
      )}
      {hasList && !isComplete && (
        <p class="warning">
          There may be more locks, because this subtree is too large to search completely, or has znodes that you may not read. Enter a more
          specific path.
        </p>
      )}
      {path === '' && read?.count === 0 && (
        <p class="faint">
          Locks, semaphores and elections appear here while a client holds them, whether through Grove's recipes, <code>grove lock</code>,
          Curator or kazoo.
        </p>
      )}
      {locks.length > 0 && <LockTable root={path || '/'} locks={locks} />}
      {count > locks.length && (
        <button type="button" class="show-more" onClick={() => setLimit(locks.length + LOCKS_PER_STEP)}>
          {`Show ${formatCount(Math.min(LOCKS_PER_STEP, count - locks.length))} more`}
        </button>
      )}
    </>
  );
}

/** Normalizes the leading and trailing slashes of a path that the user entered. */
function normalizePath(text: string): string {
  return text === '' ? '' : `/${text.replace(/^\/+|\/+$/g, '')}`;
}

/** Returns the lock paths viewed in this browser, most recent first. */
function recentLocks(): readonly string[] {
  try {
    const kept: unknown = JSON.parse(readStored(RECENT_LOCKS_KEY) ?? '[]');
    return Array.isArray(kept) ? kept.filter((path) => typeof path === 'string') : [];
  } catch {
    return [];
  }
}

function rememberLock(path: string): void {
  writeStored(RECENT_LOCKS_KEY, JSON.stringify([path, ...recentLocks().filter((other) => other !== path)].slice(0, RECENT_LOCKS_MAX)));
}
