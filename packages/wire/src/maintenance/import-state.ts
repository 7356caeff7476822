import { readAcl, writeAcl } from '../client/acl';
import type { Acl } from '../client/acl';
import { NodeKindNumber, nodeKindOf } from '../client/stat';
import type { NodeKind } from '../client/stat';
import { readCallOptions, writeCallOptions } from '../client/unary';
import type { CallOptions } from '../client/unary';
import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';

/** Codecs for MaintenanceService.ImportState. proto/grove/v1/maintenance.proto documents the fields. */

export type ImportPhase = 'none' | 'importing' | 'finished' | 'exporting';
/** The phases, indexed by their protobuf enum value. */
export const IMPORT_PHASES: readonly ImportPhase[] = ['none', 'importing', 'finished', 'exporting'];

/** Returns true in the phases in which the cluster accepts no writes and serves no ZooKeeper clients. */
export function isMigrating(phase: ImportPhase): boolean {
  return phase === 'importing' || phase === 'exporting';
}

export type ExportStep = 'claim' | 'freeze' | 'cancel' | 'handOver';
/** The steps, indexed by their protobuf enum value. */
const EXPORT_STEPS: readonly (ExportStep | undefined)[] = [undefined, 'claim', 'freeze', 'cancel', 'handOver'];

/** The highest `sourceZxid` that a cluster accepts. Zxids end at 2^53, and the other half is left for writes and for recoveries. */
export const IMPORT_SOURCE_ZXID_MAX = 2 ** 52 - 1;

/** A znode as ZooKeeper stores it. */
export interface ImportedZnode {
  readonly path: string;
  readonly data: Uint8Array | null;
  /** Empty for the open ACL. */
  readonly acl: readonly Acl[];
  readonly kind: NodeKind;
  /** The signed ZooKeeper session ID of an ephemeral znode's owner; otherwise 0. */
  readonly owner: bigint;
  readonly ttlMs: number;
  readonly czxid: number;
  readonly mzxid: number;
  readonly pzxid: number;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  readonly version: number;
  /** The number of children ever created. ZooKeeper stores it as cversion. */
  readonly creations: number;
  readonly aversion: number;
}

export interface ImportedSession {
  /** The signed ZooKeeper session ID. */
  readonly id: bigint;
  readonly timeoutMs: number;
}

export type ImportChange =
  | { readonly type: 'znode'; readonly znode: ImportedZnode }
  | { readonly type: 'deletedZnode'; readonly path: string }
  | { readonly type: 'session'; readonly session: ImportedSession }
  | { readonly type: 'closedSession'; readonly id: bigint };

export interface ImportBatch {
  readonly runId: number;
  readonly sequence: number;
  readonly sourceZxid: number;
  readonly changes: readonly ImportChange[];
  readonly finish: boolean;
  readonly lastSourceZxid?: number;
  readonly exportStep?: ExportStep;
}

const VARINT = 0;
const FIXED64 = 1;
const BYTES = 2;
const Batch = { runId: 1, sequence: 2, sourceZxid: 3, changes: 4, finish: 5, lastSourceZxid: 6, exportStep: 7, call: 15 } as const;
const Response = { zxid: 1 } as const;
const Change = { znode: 1, deletedPath: 2, session: 3, closedSessionId: 4 } as const;
const Session = { id: 1, timeoutMs: 2 } as const;
const Znode = {
  path: 1,
  data: 2,
  acl: 3,
  kind: 4,
  owner: 5,
  ttlMs: 6,
  czxid: 7,
  mzxid: 8,
  pzxid: 9,
  ctimeMs: 10,
  mtimeMs: 11,
  version: 12,
  creations: 13,
  aversion: 14,
} as const;

/** Encodes an ImportStateRequest. Without `call`, the result is the payload of a log entry. */
export function encodeImportBatch(batch: ImportBatch, call?: CallOptions): Uint8Array {
  const writer = new ByteWriter();
  writer.integerField(Batch.runId, batch.runId);
  writer.integerField(Batch.sequence, batch.sequence);
  writer.integerField(Batch.sourceZxid, batch.sourceZxid);
  for (const change of batch.changes) writeChange(writer, change);
  writer.booleanField(Batch.finish, batch.finish);
  writer.integerField(Batch.lastSourceZxid, batch.lastSourceZxid ?? 0);
  writer.integerField(Batch.exportStep, EXPORT_STEPS.indexOf(batch.exportStep));
  if (call !== undefined) writeCallOptions(writer, Batch.call, call);
  return writer.take();
}

/** Returns null if the bytes are malformed. The data of the znodes are views of `bytes`. */
export function decodeImportBatch(bytes: Uint8Array): { readonly batch: ImportBatch; readonly call: Required<CallOptions> } | null {
  const batch = { runId: 0, sequence: 0, sourceZxid: 0, changes: [] as ImportChange[], finish: false };
  let call = readCallOptions(new ByteReader());
  let lastSourceZxid = 0;
  let stepNumber = 0;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === Batch.runId * 8 + VARINT) batch.runId = reader.unsigned();
    else if (reader.key === Batch.sequence * 8 + VARINT) batch.sequence = reader.unsigned();
    else if (reader.key === Batch.sourceZxid * 8 + VARINT) batch.sourceZxid = reader.unsigned();
    else if (reader.key === Batch.finish * 8 + VARINT) batch.finish = reader.boolean();
    else if (reader.key === Batch.lastSourceZxid * 8 + VARINT) lastSourceZxid = reader.unsigned();
    else if (reader.key === Batch.exportStep * 8 + VARINT) stepNumber = reader.unsigned();
    else if (reader.key === Batch.changes * 8 + BYTES) {
      const change = readChange(reader);
      if (change === null) return null;
      batch.changes.push(change);
    } else if (reader.key === Batch.call * 8 + BYTES) {
      const outer = reader.enter();
      call = readCallOptions(reader);
      reader.leave(outer);
    } else reader.skip();
  }
  if (reader.failed || stepNumber >= EXPORT_STEPS.length) return null;
  const exportStep = EXPORT_STEPS[stepNumber];
  return { batch: { ...batch, ...(lastSourceZxid > 0 && { lastSourceZxid }), ...(exportStep !== undefined && { exportStep }) }, call };
}

/** Returns the `sourceZxid` of a batch that `encodeImportBatch` encoded, without decoding its changes. */
export function sourceZxidOf(reader: ByteReader): number {
  for (; reader.next() && reader.key < Batch.changes * 8; reader.skip()) {
    if (reader.key === Batch.sourceZxid * 8 + VARINT) return reader.unsigned();
  }
  return 0;
}

export function encodeImportStateResponse(zxid: number): Uint8Array {
  const writer = new ByteWriter(16);
  writer.integerField(Response.zxid, zxid);
  return writer.take();
}

/** Returns the zxid of the batch, or null if the bytes are malformed. */
export function decodeImportStateResponse(bytes: Uint8Array): number | null {
  let zxid = 0;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === Response.zxid * 8 + VARINT) zxid = reader.unsigned();
    else reader.skip();
  }
  return reader.failed ? null : zxid;
}

function writeChange(writer: ByteWriter, change: ImportChange): void {
  const begin = writer.beginMessage(Batch.changes);
  switch (change.type) {
    case 'znode':
      writeZnode(writer, change.znode);
      break;
    case 'deletedZnode':
      writer.presentStringField(Change.deletedPath, change.path);
      break;
    case 'session': {
      const session = writer.beginMessage(Change.session);
      writeSessionId(writer, Session.id, change.session.id);
      writer.integerField(Session.timeoutMs, change.session.timeoutMs);
      writer.endMessage(session);
      break;
    }
    case 'closedSession':
      writeSessionId(writer, Change.closedSessionId, change.id);
      break;
  }
  writer.endMessage(begin);
}

/** Returns null if the change has no known type. */
function readChange(reader: ByteReader): ImportChange | null {
  let change: ImportChange | null = null;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === Change.znode * 8 + BYTES) change = { type: 'znode', znode: readZnode(reader) };
    else if (reader.key === Change.deletedPath * 8 + BYTES) change = { type: 'deletedZnode', path: reader.string() };
    else if (reader.key === Change.session * 8 + BYTES) change = { type: 'session', session: readSession(reader) };
    else if (reader.key === Change.closedSessionId * 8 + FIXED64) change = { type: 'closedSession', id: readSessionId(reader) };
    else reader.skip();
  }
  reader.leave(outer);
  return change;
}

function writeZnode(writer: ByteWriter, znode: ImportedZnode): void {
  const begin = writer.beginMessage(Change.znode);
  writer.stringField(Znode.path, znode.path);
  if (znode.data !== null) writer.presentBytesField(Znode.data, znode.data);
  for (const entry of znode.acl) writeAcl(writer, Znode.acl, entry);
  writer.integerField(Znode.kind, NodeKindNumber[znode.kind]);
  if (znode.owner !== 0n) writeSessionId(writer, Znode.owner, znode.owner);
  writer.integerField(Znode.ttlMs, znode.ttlMs);
  writer.integerField(Znode.czxid, znode.czxid);
  writer.integerField(Znode.mzxid, znode.mzxid);
  writer.integerField(Znode.pzxid, znode.pzxid);
  writer.integerField(Znode.ctimeMs, znode.ctimeMs);
  writer.integerField(Znode.mtimeMs, znode.mtimeMs);
  writer.zigzagField(Znode.version, znode.version);
  writer.zigzagField(Znode.creations, znode.creations);
  writer.zigzagField(Znode.aversion, znode.aversion);
  writer.endMessage(begin);
}

function readZnode(reader: ByteReader): ImportedZnode {
  const znode = {
    path: '',
    data: null as Uint8Array | null,
    acl: [] as Acl[],
    kind: 'persistent' as NodeKind,
    owner: 0n,
    ttlMs: 0,
    czxid: 0,
    mzxid: 0,
    pzxid: 0,
    ctimeMs: 0,
    mtimeMs: 0,
    version: 0,
    creations: 0,
    aversion: 0,
  };
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === Znode.path * 8 + BYTES) znode.path = reader.string();
    else if (reader.key === Znode.data * 8 + BYTES) znode.data = reader.bytes();
    else if (reader.key === Znode.acl * 8 + BYTES) znode.acl.push(readAcl(reader));
    else if (reader.key === Znode.kind * 8 + VARINT) znode.kind = readKind(reader);
    else if (reader.key === Znode.owner * 8 + FIXED64) znode.owner = readSessionId(reader);
    else if (reader.key === Znode.ttlMs * 8 + VARINT) znode.ttlMs = reader.unsigned();
    else if (reader.key === Znode.czxid * 8 + VARINT) znode.czxid = reader.unsigned();
    else if (reader.key === Znode.mzxid * 8 + VARINT) znode.mzxid = reader.unsigned();
    else if (reader.key === Znode.pzxid * 8 + VARINT) znode.pzxid = reader.unsigned();
    else if (reader.key === Znode.ctimeMs * 8 + VARINT) znode.ctimeMs = reader.unsigned();
    else if (reader.key === Znode.mtimeMs * 8 + VARINT) znode.mtimeMs = reader.unsigned();
    else if (reader.key === Znode.version * 8 + VARINT) znode.version = reader.zigzag();
    else if (reader.key === Znode.creations * 8 + VARINT) znode.creations = reader.zigzag();
    else if (reader.key === Znode.aversion * 8 + VARINT) znode.aversion = reader.zigzag();
    else reader.skip();
  }
  reader.leave(outer);
  return znode;
}

function readKind(reader: ByteReader): NodeKind {
  const number = reader.int32();
  const kind = number === 0 ? 'persistent' : nodeKindOf(number);
  if (kind === null) reader.fail();
  return kind ?? 'persistent';
}

function readSession(reader: ByteReader): ImportedSession {
  const session = { id: 0n, timeoutMs: 0 };
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === Session.id * 8 + FIXED64) session.id = readSessionId(reader);
    else if (reader.key === Session.timeoutMs * 8 + VARINT) session.timeoutMs = reader.int32();
    else reader.skip();
  }
  reader.leave(outer);
  return session;
}

function writeSessionId(writer: ByteWriter, field: number, id: bigint): void {
  writer.tag(field, FIXED64);
  writer.fixed32(Number(BigInt.asUintN(32, id)));
  writer.fixed32(Number(BigInt.asUintN(32, id >> 32n)));
}

function readSessionId(reader: ByteReader): bigint {
  const low = BigInt(reader.fixed32());
  return BigInt.asIntN(64, (BigInt(reader.fixed32()) << 32n) | low);
}
