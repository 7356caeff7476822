import { encodeOperation } from '@grove/wire';
import type { Chroot } from './chroot';
import { guard } from './listener-errors';
import { CallbackRequest, type PendingRequest, type RequestCallback } from './pending-requests';
import type { ClientClock } from './ports';
import type { WatchPosition } from './watch-position';
import type { WatchRegistry } from './watch-registry';

/** Begins to restore the watches on a connection that started at `zxid`. Returns the setWatches requests, which must be sent first. */
export function beginWatchReplay(
  watches: WatchRegistry,
  position: WatchPosition,
  zxid: number,
  clock: ClientClock,
  chroot: Chroot | null,
): PendingRequest[] {
  const requests = watches.setWatches(position.watchedZxid, position.cursor);
  position.isReplaying = requests.length > 0;
  position.observe(zxid);
  if (position.isReplaying) watches.startReplay();
  return requests.map((request, index) => {
    const callback: RequestCallback = (response) => {
      watches.answered(request, response.zxid);
      if (index === requests.length - 1) {
        watches.endReplay();
        position.endReplay();
      }
      if (response.code === 0) return;
      const code = response.code;
      for (const listener of watches.lose(request)) guard(clock, () => listener.onLost(code));
    };
    return new CallbackRequest(
      'setWatches',
      false,
      0,
      0,
      'callback',
      encodeOperation(chroot?.operationToServer(request) ?? request),
      callback,
      true,
    );
  });
}
