import type { Clock, EngineApi } from '@grove/engine';
import { ErrorCode } from '@grove/wire';

/**
 * Withholds an engine's output to clients while `isWithheld` returns true, as a failing connection would. A replica may return wrong results
 * between a corruption and its detection (P11), and the checkers of the client history cannot tell those from a violation. Requests still
 * reach the engine.
 */
export function withholdOutput(engine: EngineApi, clock: Clock, isWithheld: () => boolean): void {
  const guarded =
    <T>(done: (result: T) => void) =>
    (result: T): void => {
      if (!isWithheld()) done(result);
    };
  /** Returns a function that sends until the first withheld message, and then ends the stream. */
  const untilWithheld = (send: (bytes: Uint8Array) => void, end: () => void): ((bytes: Uint8Array) => void) => {
    let isEnded = false;
    return (bytes) => {
      if (isEnded) return;
      isEnded = isWithheld();
      if (isEnded) end();
      else send(bytes);
    };
  };
  const { call, closeSession, keepAlive, openSession, openStream, openWatch } = engine;
  engine.call = (request, done) => call.call(engine, request, guarded(done));
  engine.closeSession = (session, done) => closeSession.call(engine, session, guarded(done));
  engine.keepAlive = (session, done, ...rest) => keepAlive.call(engine, session, guarded(done), ...rest);
  engine.openSession = (timeoutMs, done, ...args) => openSession.call(engine, timeoutMs, guarded(done), ...args);
  engine.openStream = (sink, ...args) => {
    const end = (): void => {
      sink.end();
      clock.defer(() => stream.disconnected());
    };
    const stream = openStream.call(engine, { ...sink, send: untilWithheld((frame) => sink.send(frame), end) }, ...args);
    return stream;
  };
  engine.openWatch = (request, sink) => {
    let isEnded = false;
    const end: typeof sink.end = (...reason) => {
      if (isEnded) return;
      isEnded = true;
      if (isWithheld()) sink.end(ErrorCode.CONNECTIONLOSS, 'the connection was reset');
      else sink.end(...reason);
    };
    const cut = (): void => {
      end(ErrorCode.CONNECTIONLOSS, '');
      clock.defer(() => watch.cancel());
    };
    const watch = openWatch.call(engine, request, { ...sink, end, send: untilWithheld((response) => sink.send(response), cut) });
    return watch;
  };
}
