import type { Clock, PeerIdentity, TimerHandle } from '@grove/engine';
import { Connection } from '@grove/http2';
import { addressDemoter } from '@grove/platform/name-cache';
import type { PeerSettings } from '../configuration/configuration';
import { availabilityField, parseAvailability, type Availability } from './availability';
import { dialPeer, hostOf, onDialStep } from './dial-peer';
import { connectionOptions, decodeHello, encodeHello, identifyPath, identityOf, ignoreCall, type PeerHello } from './peer-protocol';
import { PlaintextFallback, withoutTls } from './plaintext-fallback';

/**
 * A peer counts as unreachable if Identify makes no progress for this long. The limit must be shorter than the 2 s dial timeout, because a
 * peer that dials this replica waits for this check. A lookup that takes longer continues, and serves the next call.
 */
const TIMEOUT_MS = 1_000;
/**
 * Delays between attempts to call Identify. Retries are needed because a peer that has just started may dial this replica before the peer's
 * own listener is open.
 */
const retryDelaysMs = [5, 20, 80];
const RESPONSE_BYTES_MAX = 4_096;

type IdentifyResult = { readonly identity: PeerIdentity; readonly availability: Availability } | 'nobody' | 'refused';

/**
 * Calls the Identify RPC to find out which process is listening at the address of replica `peer`. Passes null to `done` if no process
 * responds.
 */
export function identify(
  peer: number,
  address: string,
  hello: PeerHello,
  settings: PeerSettings,
  clock: Clock,
  done: (identity: PeerIdentity | null, availability: Availability | null) => void,
): void {
  const attempt = (number: number): void => {
    callIdentify(peer, address, hello, settings, clock, (result) => {
      const waitMs = retryDelaysMs[number];
      if (result === 'refused' && waitMs !== undefined) clock.setTimer(waitMs, () => attempt(number + 1));
      else if (typeof result === 'string') done(null, null);
      else done(result.identity, result.availability);
    });
  };
  attempt(0);
}

function callIdentify(
  peer: number,
  address: string,
  hello: PeerHello,
  settings: PeerSettings,
  clock: Clock,
  done: (result: IdentifyResult) => void,
): void {
  let isDone = false;
  let availability: Availability = 'unready';
  const finish = (result: IdentifyResult): void => {
    if (isDone) return;
    isDone = true;
    clock.clearTimer(timer);
    connection.destroy();
    if (typeof result === 'string' && fallback.reason === null) demoteAddress();
    if (fallback.reason === null) done(result);
    else callIdentify(peer, address, hello, withoutTls(settings), clock, done);
  };
  const socket = dialPeer(address, settings);
  const fallback = new PlaintextFallback(socket, settings);
  const connection = new Connection(socket, 'client', connectionOptions(settings, RESPONSE_BYTES_MAX, 0), {
    onCall: ignoreCall,
    onClosed: () => finish('refused'),
  });
  const demoteAddress = addressDemoter(hostOf(address), socket);
  const startTimer = (): TimerHandle => clock.setTimer(TIMEOUT_MS, () => finish('nobody'));
  let timer = startTimer();
  onDialStep(socket, () => {
    clock.clearTimer(timer);
    timer = startTimer();
  });
  const call = connection.call(identifyPath, address, settings.tls === null ? 'http' : 'https', {
    onHeaders: (headers) => {
      availability = parseAvailability(headers.get(availabilityField));
      const status = headers.get('grpc-status');
      if (status !== undefined && status !== '0') finish('nobody');
    },
    onMessage: (message) => {
      const identity = decodeHello(message);
      if (identity?.replica !== peer) finish('nobody');
      else finish({ identity: identityOf(identity), availability });
    },
    onEnd: () => finish('nobody'),
    onLost: () => finish('refused'),
  });
  call.sendMessage(encodeHello(hello));
  call.end();
}
