import type { CallOptions } from '../client/call-options';
import { messageCodec } from '../client/message-codec';
import type { Encodable } from '../client/message-codec';
import type { ByteReader } from '../encoding/byte-reader';
import type { Messages } from '../generated/messages';

/**
 * Codecs for MaintenanceService.ImportState. proto/grove/v1/maintenance.proto documents the fields. The state machine decodes committed
 * batches with this codec, so a new field requires a new feature level.
 */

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
export type ImportedZnode = Messages['ImportedZnode'];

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

/** The fields of ImportStateRequest that `sourceZxidOf` needs. */
const SOURCE_ZXID_FIELD = 3;
const CHANGES_FIELD = 4;

/** Encodes an ImportStateRequest. Without `call`, the result is the payload of a log entry. */
export function encodeImportBatch(batch: ImportBatch, call?: CallOptions): Uint8Array {
  const exportStep = EXPORT_STEPS.indexOf(batch.exportStep);
  return messageCodec.encode('ImportStateRequest', { ...batch, changes: batch.changes.map(toChangeMessage), exportStep, call });
}

/** Returns null if the bytes are malformed. The data of the znodes are views of `bytes`. */
export function decodeImportBatch(bytes: Uint8Array): { readonly batch: ImportBatch; readonly call: Required<CallOptions> } | null {
  const message = messageCodec.decode('ImportStateRequest', bytes);
  if (message === null) return null;
  const { call, exportStep: stepNumber, ...fields } = message;
  const changes = fields.changes.map(fromChangeMessage);
  if (stepNumber >= EXPORT_STEPS.length || !changes.every((change) => change !== null)) return null;
  const exportStep = EXPORT_STEPS[stepNumber];
  return { batch: { ...fields, changes, ...(exportStep !== undefined && { exportStep }) }, call };
}

/** Returns the `sourceZxid` of a batch that `encodeImportBatch` encoded, without decoding its changes. */
export function sourceZxidOf(reader: ByteReader): number {
  for (; reader.next() && reader.key < CHANGES_FIELD << 3; reader.skip()) {
    if (reader.key === SOURCE_ZXID_FIELD << 3) return reader.unsigned();
  }
  return 0;
}

function toChangeMessage(change: ImportChange): Encodable<Messages['ImportChange']> {
  if (change.type === 'deletedZnode') return { deletedPath: change.path };
  return change.type === 'closedSession' ? { closedSessionId: change.id } : change;
}

/** Returns null if the change has no known type. */
function fromChangeMessage({ znode, deletedPath, session, closedSessionId }: Messages['ImportChange']): ImportChange | null {
  if (znode !== null) return { type: 'znode', znode };
  if (deletedPath !== null) return { type: 'deletedZnode', path: deletedPath };
  if (session !== null) return { type: 'session', session: { id: session.id ?? 0n, timeoutMs: session.timeoutMs } };
  return closedSessionId === null ? null : { type: 'closedSession', id: closedSessionId };
}
