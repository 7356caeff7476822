import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { lookupProblem } from '@grove/platform/name-cache';
import { type Headers } from '@grove/http2';
import { GrpcStatus } from '@grove/wire';
import { showsNoProcess } from './dial-peer';
import { isPlaintextResponse } from './plaintext-fallback';

/** Why a dial failed, in the words of the log. */
export interface DialFailure {
  /** From a fixed set. */
  readonly cause: string;
  /** The error of the socket, of the lookup or of the peer. */
  readonly reason: string;
  readonly remedy: string;
  /** True if a peer that is restarting can cause the failure too. */
  readonly mayPass: boolean;
}

export const UNTRUSTED_PEER = "the peer's certificate failed verification";

const USE_PEER_PORT = "list that replica's --peer-port (default: 7420) in --members";
/** A data directory records the cluster name at its first start, even if the cluster does not form. */
export const MATCH_SETTINGS =
  'give all replicas the same --cluster and --members, and each its own --replica. If the cluster has never formed, also give each replica that you correct an empty --data-dir';
const USE_TLS_EVERYWHERE = 'set --peer-tls-cert, --peer-tls-key and --peer-tls-ca on all replicas or on none';
const TLS_ALERT = '\x15';

/** Records how far a dial gets. Create it before any other listener is added to the socket, so that it is up to date when they run. */
export class DialTrace {
  private isConnected = false;
  private firstBytes = '';
  /** The response that rejected the stream, or null. */
  rejection: Headers | null = null;

  constructor(
    private readonly socket: Socket,
    private readonly host: string,
  ) {
    socket.once('connect', () => (this.isConnected = true));
    socket.once('data', (bytes: Buffer) => (this.firstBytes = bytes.toString('latin1', 0, 5)));
  }

  /** `certificateError` is the Node.js error code if the peer's certificate failed verification. */
  failure(certificateError: string | null, hasTimedOut: boolean): DialFailure {
    if (certificateError !== null) return lasting(UNTRUSTED_PEER, certificateError, certificateRemedy(certificateError, this.host));
    if (this.rejection !== null) return rejected(this.rejection);
    const error = this.socket.errored;
    const reason = error === null ? (hasTimedOut ? 'timed out' : 'closed by the other side') : errorText(error);
    if (!this.isConnected) return this.unconnected(error, reason);
    if (this.firstBytes === 'HTTP/') return lasting('the address is an HTTP port, such as --http-port', 'HTTP/1 response', USE_PEER_PORT);
    if (this.firstBytes.startsWith(TLS_ALERT))
      return lasting('the peer uses TLS, but this replica does not', 'TLS alert', USE_TLS_EVERYWHERE);
    if (error !== null && isPlaintextResponse(error))
      return lasting('this replica uses TLS, but the port does not', 'plaintext response', `${USE_TLS_EVERYWHERE}, and ${USE_PEER_PORT}`);
    if (hasTimedOut) return passing('the port does not respond', reason, `check whether that replica hangs, and ${USE_PEER_PORT}`);
    if (this.firstBytes !== '') return passing('the port does not speak the peer protocol', reason, USE_PEER_PORT);
    if (!(this.socket instanceof TLSSocket))
      return passing(
        "the port closes the connection; it requires TLS, or is ZooKeeper's",
        reason,
        `${USE_TLS_EVERYWHERE}, and ${USE_PEER_PORT}`,
      );
    if (!this.socket.authorized)
      return passing(
        "the port closes the connection; it does not use TLS, or is ZooKeeper's",
        reason,
        `${USE_TLS_EVERYWHERE}, and ${USE_PEER_PORT}`,
      );
    return passing(
      "the peer does not accept this replica's certificate",
      reason,
      "this replica's --peer-tls-cert must be unexpired, allow client authentication, and be signed by a CA in the peer's --peer-tls-ca",
    );
  }

  private unconnected(error: Error | null, reason: string): DialFailure {
    const problem = lookupProblem(this.host);
    if (problem !== null) return lasting('its name has no address', problem, 'correct the name in --members, or add it to DNS');
    if (error !== null && showsNoProcess(error))
      return passing(
        'nothing listens at its address',
        reason,
        'start that replica. If it is running, its --peer-port and --listen-host must match this address. A loopback address works only if all replicas share a machine',
      );
    return passing('its address is unreachable', reason, 'check the address, whether the machine is up, and the firewalls for this port');
  }
}

function lasting(cause: string, reason: string, remedy: string): DialFailure {
  return { cause, reason, remedy, mayPass: false };
}

function passing(cause: string, reason: string, remedy: string): DialFailure {
  return { cause, reason, remedy, mayPass: true };
}

/** A name with several addresses fails with one error for each, and has no message of its own. */
function errorText(error: Error): string {
  return 'errors' in error ? (error.errors as Error[]).map(({ message }) => message).join(', ') : error.message.trim();
}

function rejected(headers: Headers): DialFailure {
  const status = headers.get('grpc-status');
  const reason = (headers.get('grpc-message') ?? `HTTP status ${headers.get(':status') ?? 'missing'}`).slice(0, 300);
  if (Number(status) === GrpcStatus.FAILED_PRECONDITION) return lasting('the peer rejects this replica', reason, MATCH_SETTINGS);
  if (Number(status) === GrpcStatus.UNIMPLEMENTED) return lasting('the address is a client port', reason, USE_PEER_PORT);
  return passing('the address is not a peer port', reason, USE_PEER_PORT);
}

export function certificateRemedy(code: string, host: string): string {
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `add ${host} to the subject alternative names of the peer's --peer-tls-cert, or use a matching name in --members (a wildcard matches exactly one label, and at least two labels must follow it)`;
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID')
    return "renew the peer's --peer-tls-cert, or correct this machine's clock";
  if (code === 'INVALID_PURPOSE') return "issue the peer's --peer-tls-cert for both server and client authentication";
  return "add the CA of the peer's --peer-tls-cert to this replica's --peer-tls-ca";
}
