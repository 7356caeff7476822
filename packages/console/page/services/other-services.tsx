import { isWithin, parentOf } from '@grove/wire/client/znode-path';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { parseLockNode } from '@grove/recipes/lock-rules';
import { LOW_DUTY_CYCLE, usePolling } from '../cluster/use-polling';
import { hashOf } from '../route';
import { readEphemerals } from '../sessions/read-ephemerals';
import { nameOf } from '../tree/paths';
import { PathText } from '../user-text';

const POLL_INTERVAL_MS = 30_000;
const SHOWN_MAX = 12;

/** Links to services outside `root` that use Grove's recipe. They are found through the sessions, which not every user may list. */
export function OtherServices({ root }: { readonly root: string }): JSX.Element | null {
  const [services, setServices] = useState<readonly string[]>([]);
  usePolling(
    POLL_INTERVAL_MS,
    async (signal) => {
      const { paths } = await readEphemerals('/', signal).catch(() => ({ paths: [] }));
      setServices([...new Set(paths.filter((path) => parseLockNode(nameOf(path))?.kind === 'instance').map(parentOf))].sort());
    },
    [],
    LOW_DUTY_CYCLE,
  );
  const others = services.filter((path) => !isWithin(path, root));
  if (others.length === 0) return null;
  return (
    <nav class="other-services" aria-label="Other services">
      <span class="faint">Registered elsewhere:</span>
      {others.slice(0, SHOWN_MAX).map((path) => (
        <a key={path} class="path" href={hashOf('services', path)}>
          <PathText path={path} />
        </a>
      ))}
      {others.length > SHOWN_MAX && <span class="faint">and more</span>}
    </nav>
  );
}
