import { ErrorCode, SessionRequestBuilder, closeOperation, type SessionStarted } from '@grove/wire';
import {
  JuteReader,
  PASSWORD_BYTES,
  isDerivedPassword,
  readConnectRequest,
  writeConnectResponse,
  type ConnectRequest,
  type PacketStream,
} from '@grove/zookeeper-wire';
import { inActiveScope } from '../connections/fault-scope';
import { logClampedTimeout } from '../connections/misdirected-clients';
import type { ZooKeeperConnection } from './connection';

/** Minimum time allowed for a session to start. It exceeds the time that a leaderless replica takes to enter read-only mode. */
const SESSION_START_MS = 5_000;
/** Interval for checking that there is still a leader while a session starts. */
const LEADER_POLL_MS = 200;
/** The largest session ID that Grove can issue. ZooKeeper session IDs have 64 bits, but Grove's IDs are JavaScript safe integers. */
const SESSION_ID_MAX = BigInt(Number.MAX_SAFE_INTEGER);
const NO_PASSWORD = new Uint8Array(PASSWORD_BYTES);

/** Answers a connection's first packet, which opens or resumes a session, or is a four-letter word. */
export class Handshake {
  /** The session's password, which the connect response echoes. */
  password: Uint8Array = NO_PASSWORD;
  /** The session ID in the connect request, which the connect response echoes. 0 if the client asked for a new session. */
  private resumedId = 0n;
  private requestedTimeoutMs = 0;
  private lastZxidSeen = 0;
  /** False for clients older than 3.4, whose protocol has no read-only flag. */
  private knowsReadOnly = false;

  constructor(private readonly connection: ZooKeeperConnection) {}

  onConnectRequest(packet: PacketStream): void {
    const { connection } = this;
    const { host } = connection;
    const request = readConnectRequest(new JuteReader(packet.buffer, packet.start, packet.end));
    if (request === null) return connection.refuse('protocol');
    connection.phase = 'starting';
    connection.statistics.all.connectRequests += 1;
    this.knowsReadOnly = request.readOnly !== null;
    this.lastZxidSeen = request.lastZxidSeen;
    this.requestedTimeoutMs = request.timeoutMs;
    this.resumedId = request.sessionId;
    // The password tells ZooKeeper's sessions from Grove's, because their ranges of IDs overlap.
    const isImported = isDerivedPassword(request.sessionId, request.password);
    const isUnknown = !isImported && !isGroveSession(request);
    // The session may be alive in ZooKeeper. After a disconnection the client tries its next server, but an expiry would be final.
    if (host.isRehearsal && (isImported || isUnknown)) return connection.refuse('session');
    if (isUnknown) {
      this.onFailed(ErrorCode.SESSIONEXPIRED);
      return connection.end();
    }
    if (request.sessionId !== 0n) this.password = new Uint8Array(request.password);
    // Like ZooKeeper, disconnect immediately if there is no leader, unless the client accepts read-only mode.
    const allowReadOnly = request.readOnly === true;
    if (!allowReadOnly && !host.engine.isReady) return connection.refuse('unavailable');
    this.limitStart(allowReadOnly);
    const start = new SessionRequestBuilder();
    const lastZxidSeen = Math.max(0, request.lastZxidSeen);
    if (isImported) start.attach(0, NO_PASSWORD, lastZxidSeen, allowReadOnly);
    else if (request.sessionId !== 0n) start.attach(Number(request.sessionId), this.password, lastZxidSeen, allowReadOnly);
    // For a timeout of 0, ZooKeeper uses the minimum, but the engine would use the default. The engine raises 1 ms to the minimum.
    else start.open(Math.max(1, request.timeoutMs), allowReadOnly);
    host.sessionIds.load();
    const { admission } = connection.reader;
    connection.stream = host.engine.openStream(connection, connection.caller, {
      ...(isImported && { zookeeperId: request.sessionId }),
      quotaWarnsOnly: !host.enforcesQuota,
      waitsForCapacity: true,
      listBytesMax: host.responseBytesMax,
      takesAnyDigest: true,
      checkSasl: (response, secretOf) => admission.sasl?.check(response, secretOf) ?? null,
      ...(admission.kerberos !== null && { kerberos: admission.kerberos }),
    });
    connection.stream.receive(start.take());
  }

  /** Handles an invalid first packet length: a four-letter word, or the start of another protocol, such as TLS. */
  onOtherProtocol(length: number): void {
    const { connection } = this;
    const response = connection.host.runFourLetterWord(String.fromCharCode(...[24, 16, 8, 0].map((bits) => (length >>> bits) & 0xff)));
    const respond = (text: string): void => {
      if (!connection.isOver) connection.output.backlog.write(Buffer.from(text));
      connection.end();
    };
    if (typeof response === 'string') return respond(response);
    if (response !== null) return void response.then(inActiveScope(respond));
    connection.statistics.all.refused('protocol');
    connection.disconnect();
  }

  onStarted(session: SessionStarted): void {
    const { connection } = this;
    if (this.lastZxidSeen > session.zxid) return this.refuseAhead(session);
    connection.setTimer(undefined);
    connection.phase = 'live';
    // This replica may have applied the end of an import while the session was starting.
    connection.host.sessionIds.load();
    connection.isReadOnly = session.readOnly;
    connection.sessionId = session.sessionId;
    connection.timeoutMs = session.timeoutMs;
    if (session.sessionSecret.length === PASSWORD_BYTES) this.password = session.sessionSecret.slice();
    this.respond(session.timeoutMs, this.resumedId || BigInt(session.sessionId), this.password, session.readOnly);
    connection.statistics.sent(1);
    if (this.resumedId === 0n) logClampedTimeout(this.requestedTimeoutMs, session.timeoutMs);
    else connection.output.locks.onResumed(session.sessionId);
  }

  onFailed(code: number): void {
    const { statistics, host, socket } = this.connection;
    statistics.all.refused(code === ErrorCode.CONNECTIONLOSS ? 'unavailable' : 'session');
    if (code === ErrorCode.BADARGUMENTS) host.reportAhead?.(this.lastZxidSeen, socket.remoteAddress ?? '');
    // A session that may not be renewed is lost to its client, and expiry is the only refusal that a connect response can express.
    if (code === ErrorCode.SESSIONEXPIRED || (code === ErrorCode.AUTHFAILED && this.resumedId !== 0n))
      this.respond(0, 0n, NO_PASSWORD, false);
  }

  /** Writes the connect response. A timeout of 0 means that the session has expired. */
  private respond(timeoutMs: number, sessionId: bigint, password: Uint8Array, isReadOnly: boolean): void {
    const readOnly = this.knowsReadOnly ? isReadOnly : null;
    writeConnectResponse(this.connection.output.writer, { protocolVersion: 0, timeoutMs, sessionId, password, readOnly });
  }

  /** Refuses the connection if its session does not start in time, or if the leader that it needs is lost meanwhile. */
  private limitStart(allowReadOnly: boolean): void {
    const { connection } = this;
    let pollsLeft = Math.ceil(Math.max(connection.host.startMs, SESSION_START_MS) / LEADER_POLL_MS);
    const poll = (): void => {
      pollsLeft -= 1;
      if (pollsLeft === 0 || (!allowReadOnly && !connection.host.engine.isReady)) connection.refuse('unavailable');
    };
    connection.setTimer(setInterval(poll, LEADER_POLL_MS));
  }

  /**
   * Disconnects a client that has seen a newer zxid than this replica's, as ZooKeeper does, and closes its session. That zxid is from
   * another cluster, or from data that has since been lost.
   */
  private refuseAhead(session: SessionStarted): void {
    const { connection } = this;
    const { stream } = connection;
    connection.host.reportAhead?.(this.lastZxidSeen, connection.socket.remoteAddress ?? '');
    connection.stream = null;
    connection.refuse('session');
    // The engine is on the call stack and must not be re-entered.
    setImmediate(() => {
      const close = new SessionRequestBuilder();
      close.request(1, 0, 0, 0, closeOperation);
      if (session.sessionSecret.length > 0) stream?.receive(close.take());
      stream?.disconnected();
    });
  }
}

/** Returns true if the request asks for a new session, or has an ID and a password that Grove can have issued. */
function isGroveSession({ sessionId, password }: ConnectRequest): boolean {
  return sessionId === 0n || (sessionId > 0n && sessionId <= SESSION_ID_MAX && password.length === PASSWORD_BYTES);
}
