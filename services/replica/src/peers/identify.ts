import type { Clock, PeerIdentity } from '@grove/engine';
import { Connection } from '@grove/http2';
import { GrpcStatus } from '@grove/wire';
import type { PeerSettings } from '../configuration/configuration';
import { dialPeer } from './peer-connection';
import { connectionOptions, decodeHello, encodeHello, identifyPath, identityOf, type PeerHello } from './peer-protocol';

/** Time after which the peer counts as unreachable. It must be below the 2 s that a dialing peer waits for this check. */
const TIMEOUT_MS = 1_000;
/** Retry delays. A process that has just started may dial before its own listener is open. */
const retryDelaysMs = [5, 20, 80];
const ANSWER_BYTES_MAX = 4_096;

/** The identity of a peer whose version does not implement Identify. */
const unknownIdentity: PeerIdentity = { incarnation: '', process: '', volumeAge: null };

type IdentifyResult = PeerIdentity | 'nobody' | 'refused';

/** Calls Identify to find out which process of replica `peer` is listening at the address. Passes null to `done` if none responds. */
export function identify(
  peer: number,
  address: string,
  hello: PeerHello,
  settings: PeerSettings,
  clock: Clock,
  done: (identity: PeerIdentity | null) => void,
): void {
  const deadlineMs = clock.nowMs() + TIMEOUT_MS;
  const attempt = (number: number): void => {
    callIdentify(peer, address, hello, settings, clock, deadlineMs, (answer) => {
      const waitMs = retryDelaysMs[number];
      if (answer === 'refused' && waitMs !== undefined) clock.setTimer(waitMs, () => attempt(number + 1));
      else done(typeof answer === 'string' ? null : answer);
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
  deadlineMs: number,
  done: (answer: IdentifyResult) => void,
): void {
  let isDone = false;
  const finish = (answer: IdentifyResult): void => {
    if (isDone) return;
    isDone = true;
    clock.clearTimer(timer);
    connection.destroy();
    done(answer);
  };
  const connection = new Connection(dialPeer(address, settings.tls), 'client', connectionOptions(settings, ANSWER_BYTES_MAX, 0), {
    onCall: () => ({ onMessage: () => undefined, onEnd: () => undefined, onLost: () => undefined }),
    onClosed: () => finish('refused'),
  });
  const timer = clock.setTimer(Math.max(0, deadlineMs - clock.nowMs()), () => finish('nobody'));
  const call = connection.call(identifyPath, address, settings.tls === null ? 'http' : 'https', {
    onHeaders: (headers) => {
      const status = headers.get('grpc-status');
      if (status !== undefined && status !== '0') finish(Number(status) === GrpcStatus.UNIMPLEMENTED ? unknownIdentity : 'nobody');
    },
    onMessage: (message) => {
      const identity = decodeHello(message);
      if (identity?.replica !== peer) finish('nobody');
      else finish(identityOf(identity));
    },
    onEnd: () => finish('nobody'),
    onLost: () => finish('refused'),
  });
  call.sendMessage(encodeHello(hello));
  call.end();
}
