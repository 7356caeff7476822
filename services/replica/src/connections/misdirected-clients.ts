/** Logs the mistakes and refusals that a client cannot be told about, such as a wrong port or TLS setting. */
import type { Logger } from '../telemetry';
import type { PortName } from './port-notice';
import { RefusalLog } from './refusal-log';
import { TLS_HANDSHAKE } from './tls-record';

/** The lengths of a connect request: with an empty or a 16-byte password, and with or without the read-only flag. */
const CONNECT_LENGTHS: readonly number[] = [28, 29, 44, 45];
/** The signatures of versions 1 and 2 of the PROXY protocol. */
const PROXY_HEADER = /^(PROXY |\r\n\r\n\0\r\nQUIT\n)/;

export type Transport = 'plaintext' | 'tls' | 'either';

let log = new RefusalLog(undefined);
let portRemedy = '';

/** Enables the warnings in this process. `zooKeeperPort` is null if the ZooKeeper protocol is disabled. */
export function logMisdirectedClients(logger: Pick<Logger, 'log'>, zooKeeperPort: number | null): void {
  log = new RefusalLog(logger);
  portRemedy =
    zooKeeperPort === null
      ? 'start the replica with --zookeeper, and point the client at --zookeeper-port (default 2181)'
      : `point the client at the ZooKeeper port, ${zooKeeperPort}`;
}

/** Inspects the first bytes of a connection to a port that accepts `transport`. */
export function checkFirstBytes(port: PortName | 'HTTP', transport: Transport, first: Buffer, address: string | undefined): void {
  const warn = (message: string): void => log.warn(message, { address: address ?? '' }, message);
  if (PROXY_HEADER.test(first.toString('latin1', 0, 12))) {
    warn(
      `a proxy sent a PROXY protocol header to the ${port} port, which does not accept one; disable it in the proxy (HAProxy: send-proxy)`,
    );
  } else if (port !== 'ZooKeeper') {
    if (isZooKeeper(first))
      warn(`a ZooKeeper client connected to the ${port} port, which does not serve ZooKeeper's protocol; ${portRemedy}`);
    else if (port === 'HTTP' && first[0] === TLS_HANDSHAKE)
      warn('a client started TLS on the HTTP port, which is plaintext even with --client-tls-cert; use http:// instead of https://');
  } else if (transport === 'plaintext' && first[0] === TLS_HANDSHAKE) {
    warn('a client started TLS on a plaintext ZooKeeper port; disable TLS in the client, or set --client-tls-cert and --client-tls-key');
  } else if (transport === 'tls' && isZooKeeper(first)) {
    warn(
      'a plaintext client connected to a ZooKeeper port that requires TLS; enable TLS in the client (in Java, zookeeper.client.secure=true)',
    );
  }
}

/** The reply is ZooKeeper's, which names no setting. `word` must be a known four-letter word. */
export function logDisabledWord(word: string): void {
  log.warn(`a client sent the four-letter word ${word}, which is not enabled; add it to --four-letter-words`, {}, word);
}

export function logConnectionLimit(port: PortName, limit: number): void {
  log.warn(`refused a connection to the ${port} port; close unused clients, or raise --client-connections-max`, { limit }, `limit ${port}`);
}

/** ZooKeeper clients accept the granted timeout without a warning. A request for 0 means the minimum. */
export function logClampedTimeout(requestedMs: number, grantedMs: number): void {
  if (requestedMs <= 0 || requestedMs === grantedMs) return;
  const remedy = requestedMs < grantedMs ? 'lower --session-timeout-min-ms' : 'raise --session-timeout-max-ms';
  const message = `a ZooKeeper client's session timeout is out of range and was adjusted; change it in the client, or ${remedy}`;
  log.warn(message, { requestedMs, grantedMs }, remedy);
}

/** Only the length prefix is checked, because some clients send it separately. The common four-letter words also count. */
function isZooKeeper(first: Buffer): boolean {
  if (first.length < 4) return false;
  return CONNECT_LENGTHS.includes(first.readUInt32BE(0)) || /^(ruok|srvr|stat|mntr|conf|isro)$/.test(first.toString('latin1', 0, 4));
}
