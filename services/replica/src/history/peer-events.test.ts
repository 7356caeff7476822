import { ErrorCode, END_OF_ZXID, decodeCursor, encodeCursor, encodeMessage, decodeMessage } from '@grove/wire';
import { PeerEvents } from './peer-events';

const NOW_ZXID = 13;

/** A peer that returns one event per call, whose only byte is its zxid. */
interface FakePeer {
  readonly retainedFrom: number;
  readonly failsAfter?: number;
  readonly state?: 'hung' | 'down';
}

async function eventsFrom(...fakes: FakePeer[]): Promise<number[]> {
  const peers = new PeerEvents({
    peers: () => fakes.map((_, id) => ({ id, incarnation: `disk${id}`, peerAddress: String(id) })),
    call: (address, bytes) => {
      const { retainedFrom = 0, failsAfter = Infinity, state } = fakes[Number(address)] ?? {};
      if (state !== undefined)
        return state === 'hung' ? new Promise(() => undefined) : Promise.resolve({ kind: 'unreachable', reason: 'refused' });
      const zxid = (decodeCursor(decodeMessage('peer.ReadMissedEventsRequest', bytes)?.cursor ?? new Uint8Array(0))?.zxid ?? 0) + 1;
      const cursor = zxid > failsAfter ? new Uint8Array(0) : encodeCursor(zxid, END_OF_ZXID);
      return Promise.resolve(
        encodeMessage('peer.ReadMissedEventsResponse', { retainedFrom, events: [Uint8Array.of(zxid)], cursor, failure: '' }),
      );
    },
  });
  const request = { watches: [], after: { zxid: 10, ordinal: END_OF_ZXID } };
  const seen: number[] = [];
  for await (const { events } of peers.read(request, { nowZxid: NOW_ZXID, identities: [], policy: null }, new AbortController().signal))
    seen.push(...events.flatMap((event) => [...event]));
  return seen;
}

test.each<[string, FakePeer[]]>([
  ['does not reach back', [{ retainedFrom: 12 }, { retainedFrom: 11 }]],
  ['hangs', [{ retainedFrom: 1, state: 'hung' }, { retainedFrom: 1 }]],
  ['fails midway', [{ retainedFrom: 1, failsAfter: 11 }, { retainedFrom: 12 }]],
])('every event is read once if the first peer %s', async (_, peers) => {
  expect(await eventsFrom(...peers)).toEqual([11, 12, 13]);
});

test('a read is COMPACTED if no reachable peer retains the position, and can be repeated if such a peer fails', async () => {
  const lacking: FakePeer[] = [{ retainedFrom: 0 }, { retainedFrom: 12 }, { retainedFrom: 1, state: 'down' }];
  await expect(eventsFrom(...lacking)).rejects.toMatchObject({ code: ErrorCode.COMPACTED });
  await expect(eventsFrom({ retainedFrom: 1, failsAfter: 11 })).rejects.toMatchObject({ code: ErrorCode.CONNECTIONLOSS });
});
