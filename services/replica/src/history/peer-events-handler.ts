import { setTimeout as pause } from 'node:timers/promises';
import type { ChangePosition, EngineApi } from '@grove/engine';
import {
  decodeCursor,
  decodeMessage,
  encodeCursor,
  encodeMessage,
  type ReadMissedEventsRequest,
  type ReadMissedEventsResponse,
} from '@grove/wire';
import type { RelayHandler } from '../peers/peer-server';
import { localEvents, retainedFrom } from './local-events';
import { READ_TIMEOUT_MS } from './peer-events';
import type { QueryDeps } from './query-deps';

/** A response ends with the page that reaches this size, or this duration. The dialer then calls again. */
const RESPONSE_BYTES = 2 * 1024 * 1024;
const RESPONSE_MS = READ_TIMEOUT_MS / 4;
/** How long a call waits for this replica to apply the entries that the dialer has applied. */
const CATCH_UP_MS = 2_000;
const POLL_MS = 10;
/** The reads for all peers share one place in the fair queue. */
const IDENTITY = 'peer';

type Result = Omit<ReadMissedEventsResponse, 'retainedFrom'>;
const NOTHING: Result = { events: [], cursor: new Uint8Array(0), failure: '' };

/** Handles PeerService.ReadMissedEvents. Like replication, it trusts the peer port: the dialer states the client's identities. */
export function peerEventsHandler(deps: QueryDeps, engine: EngineApi): RelayHandler {
  return (bytes, send, reject) => {
    const request = decodeMessage('peer.ReadMissedEventsRequest', bytes);
    const after = request === null ? null : decodeCursor(request.cursor);
    const respond = (result: Result): void => {
      const zxid = retainedFrom(deps.history);
      send(encodeMessage('peer.ReadMissedEventsResponse', { ...result, retainedFrom: zxid === Infinity ? 0 : zxid }));
    };
    if (request?.recipientIncarnation !== engine.incarnation) reject('the request is malformed, or for a different replica');
    else if (request.watches.length === 0) respond(NOTHING);
    else if (after === null) reject('the cursor is not valid');
    else
      void read(deps, engine, request, after).then(respond, (error: unknown) => respond({ ...NOTHING, failure: (error as Error).message }));
  };
}

async function read(deps: QueryDeps, engine: EngineApi, request: ReadMissedEventsRequest, after: ChangePosition): Promise<Result> {
  const { watches, nowZxid, identities } = request;
  const policy = request.policy.length === 0 ? null : request.policy;
  const startMs = performance.now();
  const signal = AbortSignal.timeout(READ_TIMEOUT_MS);
  while (engine.status().appliedIndex < nowZxid) {
    if (performance.now() - startMs >= CATCH_UP_MS) return { ...NOTHING, failure: `it has not reached zxid ${nowZxid}` };
    await pause(POLL_MS);
  }
  return deps.slots.use('replay', IDENTITY, signal, async () => {
    const events: Uint8Array[] = [];
    let position = after;
    let bytes = 0;
    for await (const page of localEvents(
      deps,
      { watches, after },
      { nowZxid, identities, policy, recipeZnodesZxid: engine.recipeZnodesZxid },
      signal,
    )) {
      events.push(...page.events);
      ({ position } = page);
      bytes = page.events.reduce((sum, event) => sum + event.length, bytes);
      const hasAdvanced = position.zxid !== after.zxid || position.ordinal !== after.ordinal;
      if (bytes >= RESPONSE_BYTES || (hasAdvanced && performance.now() - startMs >= RESPONSE_MS)) break;
    }
    return { events, cursor: encodeCursor(position.zxid, position.ordinal), failure: '' };
  });
}
