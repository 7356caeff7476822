import { setTimeout as sleep } from 'node:timers/promises';
import { errorName } from '@grove/typescript';
import { OperatorError } from '../../operator-error';
import { authenticate } from '../../zookeeper-client/authenticate';
import { ConnectionLost, ZooKeeperConnection, dial } from '../../zookeeper-client/connection';
import { formatAddress, type Address } from '../config/member-address';
import type { Content } from '../source/selection';
import { hexZxid } from '../wording';
import type { PortAccess } from './port-access';
import { OtherTree, mayBeDeleted, statOf, unusable, type PortSession } from './port-reads';

const SYNC_ATTEMPTS = 10;
const SYNC_PAUSE_MS = 100;
const TRY_MS = 2_000;
const SAMPLE_ZNODES = 200;
const SRVR_BYTES_MAX = 4_096;

/** ZooKeeper's client port cannot be reached, or does not belong to the ensemble. It says nothing about the conversion. */
export class PortUnusable extends OperatorError {
  constructor(
    cause: string,
    { security: { prefix } }: PortAccess,
    readonly hasOtherTree: boolean,
  ) {
    super(
      `ZooKeeper's client port cannot be used for the comparison (${cause}). Name a reachable address with ${prefix} HOST:PORT, and pass the ${prefix}-tls, ${prefix}-auth or ${prefix}-sasl options that its clients need`,
    );
  }
}

/**
 * Runs `work` with a session on the first server that has `content` and has reached `zxid`.
 *
 * @throws PortUnusable
 */
export async function withPortSession<T>(
  content: Content,
  zxid: number,
  access: PortAccess,
  signal: AbortSignal,
  work: (session: PortSession) => Promise<T>,
): Promise<T> {
  const causes: ConnectionLost[] = [];
  for (const address of access.addresses) {
    let connection: ZooKeeperConnection | undefined;
    const close = (): void => void connection?.close();
    signal.addEventListener('abort', close);
    try {
      if (await isGrove(address, access, signal)) throw new ConnectionLost(`${formatAddress(address)} is Grove, not ZooKeeper`);
      connection = await ZooKeeperConnection.open({
        ...address,
        tls: access.security.tls,
        openTimeoutMs: access.timeoutMs,
        lastZxidSeen: 0,
      });
      signal.throwIfAborted();
      await authenticate(connection, address.host, access.security, access.timeoutMs);
      await synchronize(connection, zxid, signal);
      await identify(connection, content, zxid);
      const result = await work(connection);
      // The requests in flight still complete while the session closes.
      signal.throwIfAborted();
      return result;
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ConnectionLost)) throw error;
      causes.push(error);
    } finally {
      signal.removeEventListener('abort', close);
      await connection?.close();
    }
  }
  const cause = causes.map(({ message }) => message).join('; ') || "the servers' configuration names no plaintext port";
  throw new PortUnusable(
    cause,
    access,
    causes.some((error) => error instanceof OtherTree),
  );
}

/** Opens and closes a session on the first server that accepts one, which makes an idle ensemble write to its logs. Ignores failures. */
export async function tryOpeningSession({ addresses, security, timeoutMs }: PortAccess): Promise<void> {
  for (const address of addresses) {
    const options = { ...address, tls: security.tls, openTimeoutMs: Math.min(timeoutMs, TRY_MS), lastZxidSeen: 0 };
    const connection = await ZooKeeperConnection.open(options).catch(() => null);
    if (connection !== null) return connection.close();
  }
}

/** ZooKeeper always answers `srvr`. Grove names itself in the response, or refuses the word. Rejects if the port stays silent. */
function isGrove(address: Address, { security, timeoutMs }: PortAccess, signal: AbortSignal): Promise<boolean> {
  signal.throwIfAborted();
  const socket = dial({ ...address, tls: security.tls });
  const destroy = (): void => void socket.destroy();
  signal.addEventListener('abort', destroy);
  return new Promise<boolean>((resolve, reject) => {
    let response = '';
    socket.setTimeout(timeoutMs, () => {
      if (response === '') reject(new ConnectionLost(`${formatAddress(address)} does not respond`));
      destroy();
    });
    socket.on('data', (piece: Buffer) => {
      response += piece.toString('latin1');
      if (response.length > SRVR_BYTES_MAX) destroy();
    });
    // Opening the session reports the same error with its cause.
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(/-grove-|^srvr is not executed/.test(response)));
    socket.write('srvr');
  }).finally(() => {
    signal.removeEventListener('abort', destroy);
    signal.throwIfAborted();
  });
}

/** A log can hold a transaction a moment before the servers apply it. */
async function synchronize(session: PortSession, zxid: number, signal: AbortSignal): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const reply = await session.request({ type: 'sync', path: '/' });
    if (reply.error !== 0) throw unusable(session, `it refuses requests with ${errorName(reply.error)}`);
    if (reply.zxid >= zxid) return;
    if (attempt === SYNC_ATTEMPTS) throw new OtherTree(session, `because its zxid ${hexZxid(reply.zxid)} is below ${hexZxid(zxid)}`);
    await sleep(SYNC_PAUSE_MS, undefined, { signal });
  }
}

/** Refuses a server that shares none of the oldest znodes, unless its own later writes can explain that. */
async function identify(session: PortSession, content: Content, zxid: number): Promise<void> {
  let sampled = 0;
  let isContradicted = false;
  for (const { path, czxid, ctimeMs } of content.znodes()) {
    // Every ensemble has the same built-in znodes, with czxid 0.
    if (czxid === 0) continue;
    const stat = await statOf(session, path);
    if (stat === 'unreadable' || (stat?.czxid === czxid && stat.ctimeMs === ctimeMs)) return;
    isContradicted ||= stat === null ? !(await mayBeDeleted(session, path, zxid)) : stat.czxid <= zxid;
    if (++sampled === SAMPLE_ZNODES) break;
  }
  if (isContradicted) throw new OtherTree(session, "because it has none of these servers' oldest znodes");
}
