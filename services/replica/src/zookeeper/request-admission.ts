import type { Caller } from '@grove/engine';
import { ErrorCode, OperationField, type ByteWriter, type MembershipChange } from '@grove/wire';
import { OpCode } from '@grove/zookeeper-wire';
import { GssapiExchange } from '../kerberos/gssapi-exchange';
import type { ConnectionServices } from './connection-services';
import { DigestMd5 } from './digest-md5';
import { ReplySource, type PendingReplies } from './pending-replies';
import { membershipChangeOf } from './reconfig';
import { countLocalRequest } from './request-counting';
import type { RequestTranslation } from './request-translation';

/**
 * Maps ZooKeeper write opcodes to Grove operation types, for checking whether the engine has capacity for a write. The check depends on the
 * type, because deletes are accepted even if the disk is full.
 */
const WRITES: ReadonlyMap<number, number> = new Map([
  [OpCode.create, OperationField.create],
  [OpCode.create2, OperationField.create],
  [OpCode.createContainer, OperationField.create],
  [OpCode.createTtl, OperationField.create],
  [OpCode.delete, OperationField.delete],
  [OpCode.setData, OperationField.setData],
  [OpCode.setAcl, OperationField.setAcl],
  [OpCode.multi, OperationField.multi],
  [OpCode.check, OperationField.multi],
  [OpCode.auth, OperationField.addAuth],
  [OpCode.sasl, OperationField.addAuth],
  [OpCode.closeSession, OperationField.close],
]);

/** Routes each request to the engine or queues a local reply for it, preserving request order. */
export class RequestAdmission {
  /** The membership change that is queued or in progress. No further requests are read until it completes. */
  change: MembershipChange | null = null;
  /** State of the SASL DIGEST-MD5 exchange, or null until the client requests a challenge. */
  sasl: DigestMd5 | null = null;
  private hasChosenKerberos = false;
  /** State of the SASL GSSAPI exchange, or null if Kerberos is not configured. */
  readonly kerberos: GssapiExchange | null;

  constructor(
    private readonly requests: RequestTranslation,
    private readonly pending: PendingReplies,
    private readonly caller: Caller,
    private readonly host: Pick<ConnectionServices, 'reconfigDistance' | 'engine' | 'kerberos' | 'isRehearsal'>,
  ) {
    const address = caller.identities.find((identity) => identity.startsWith('ip:'))?.slice('ip:'.length) ?? '';
    this.kerberos = host.kerberos === null ? null : new GssapiExchange(host.kerberos, address);
  }

  /** Returns the token for the reply to the oldest SASL packet that was passed to the engine. */
  takeSaslReply(): Uint8Array | null {
    return this.sasl?.confirmation ?? this.kerberos?.takeReply() ?? null;
  }

  /** True if the current request is a write that the engine has no capacity for. */
  get lacksCapacity(): boolean {
    const field = WRITES.get(this.requests.view.type);
    return field !== undefined && !this.host.engine.hasCapacityFor(field);
  }

  /**
   * Writes the current request into the frame for the engine, or queues a local reply. Returns false if the connection must be closed.
   * `isReadOnly` is true if the replica is in read-only mode. `hasSession` is false if the client is served in read-only mode without a
   * session.
   */
  admit(writer: ByteWriter, size: number, nowMs: number, isReadOnly: boolean, hasSession: boolean): boolean {
    const { requests, pending } = this;
    const { view } = requests;
    if (view.type === OpCode.auth) return this.auth(writer, size, nowMs);
    if (view.type === OpCode.sasl) {
      this.saslStep(writer, size, nowMs);
      return true;
    }
    if (view.type === OpCode.closeSession && !hasSession) {
      // The client has no session, so reply locally and close the connection. Do not forward the request: closing a session is a write,
      // which a read-only replica rejects.
      this.replyHere(ReplySource.hereAtLast, 0, size, nowMs);
      return true;
    }
    if (this.host.isRehearsal && view.type !== OpCode.closeSession && (WRITES.has(view.type) || view.type === OpCode.reconfig)) {
      // The tree rejects writes only until the switch, and this replica may not have applied the switch yet.
      this.replyHere(ReplySource.here, ErrorCode.NOTREADONLY, size, nowMs);
      return true;
    }
    const start = writer.byteLength;
    const refused = requests.read();
    if (refused === 0 && view.type === OpCode.reconfig && this.host.reconfigDistance !== null) {
      this.reconfig(this.host.reconfigDistance(), size, nowMs, isReadOnly);
      return true;
    }
    const error = refused === 0 ? requests.write(writer, pending.nextId) : refused;
    if (error === 0) {
      pending.push(view.xid, view.type, ReplySource.engine, 0, size, nowMs, requests.note);
      return true;
    }
    writer.truncate(start);
    // As in ZooKeeper, an unknown request type closes the connection.
    const source = error === ErrorCode.UNIMPLEMENTED ? ReplySource.hereAtLast : ReplySource.here;
    this.replyHere(source, error, size, nowMs);
    return true;
  }

  /** Queues a local reply to the current request. */
  private replyHere(source: number, error: number, size: number, nowMs: number): void {
    const { xid, type } = this.requests.view;
    this.pending.push(xid, type, source, error, size, nowMs, null);
    if (!this.host.isRehearsal) countLocalRequest(type, error);
  }

  /**
   * Queues a membership change. The change starts after all earlier requests are answered, and later requests are not read until it
   * completes. This preserves FIFO order (P2), although reconfig is not a session operation.
   */
  private reconfig(distance: number, size: number, nowMs: number, isReadOnly: boolean): void {
    const { requests, pending } = this;
    const reconfigRequest = requests.reconfig();
    const change =
      reconfigRequest === null ? null : membershipChangeOf(reconfigRequest, distance, this.host.engine.status().config.members);
    if (change === null || typeof change === 'string' || isReadOnly) {
      const error = reconfigRequest === null ? ErrorCode.MARSHALLINGERROR : isReadOnly ? ErrorCode.NOTREADONLY : ErrorCode.BADARGUMENTS;
      this.replyHere(ReplySource.here, error, size, nowMs);
      return;
    }
    this.change = change;
    pending.push(requests.view.xid, OpCode.reconfig, ReplySource.members, 0, size, nowMs, null);
  }

  /**
   * Handles a SASL packet. If the client's first token is empty, the mechanism is DIGEST-MD5. The client's response to the challenge is
   * passed to the engine as a session credential. Otherwise the mechanism is GSSAPI, and every token is passed to the engine.
   */
  private saslStep(writer: ByteWriter, size: number, nowMs: number): void {
    const { requests, pending } = this;
    const isWellFormed = requests.read() === 0;
    const { xid, data } = requests.view;
    this.hasChosenKerberos ||= this.kerberos !== null && this.sasl === null && data.start < data.end;
    if (isWellFormed && (this.hasChosenKerberos || this.sasl !== null)) {
      requests.credential(writer, pending.nextId, this.hasChosenKerberos ? 'kerberos' : 'sasl');
      pending.push(xid, OpCode.sasl, ReplySource.engine, 0, size, nowMs, null);
    } else if (isWellFormed && data.start === data.end && this.host.engine.policyZxid !== 0) {
      this.sasl = new DigestMd5();
      this.replyHere(ReplySource.here, 0, size, nowMs);
    } else this.replyHere(ReplySource.hereAtLast, ErrorCode.AUTHFAILED, size, nowMs);
  }

  /**
   * Handles an auth packet. Passwords and tokens are passed to the engine. The `ip` and `x509` schemes need no check, because those
   * identities come from the connection itself.
   */
  private auth(writer: ByteWriter, size: number, nowMs: number): boolean {
    const { requests, pending } = this;
    const scheme = requests.authScheme();
    if (scheme === null) return false;
    const { xid } = requests.view;
    if (scheme === 'digest' || scheme === 'password' || scheme === 'bearer') {
      requests.credential(writer, pending.nextId, scheme);
      pending.push(xid, OpCode.auth, ReplySource.engine, 0, size, nowMs, null);
      return true;
    }
    const isAuthenticated =
      (scheme === 'ip' || scheme === 'x509') && this.caller.identities.some((identity) => identity.startsWith(`${scheme}:`));
    if (isAuthenticated) this.replyHere(ReplySource.here, 0, size, nowMs);
    else this.replyHere(ReplySource.hereAtLast, ErrorCode.AUTHFAILED, size, nowMs);
    return true;
  }
}
