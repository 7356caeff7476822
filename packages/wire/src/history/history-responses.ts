import { readIdentity, writeIdentity } from '../client/acl';
import type { Identity } from '../client/acl';
import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { NO_BYTES, NO_POINT, NO_RANGE, bytesKey, integerKey } from './history-fields';
import { readPastZnode, readPoint, readRange, writePastZnode, writePoint, writeRange } from './history-fields';
import type { Change, ChangeCause, ChangeType, Difference, DiffResponse, HistoryInfo, HistoryRange } from './history-types';
import type { ListChangesResponse, PastZnode, ReadAtResponse, RestoreAction, RestoreResponse, RestoreStep } from './history-types';

/**
 * Codecs for the responses of proto/grove/v1/history.proto. Each decoder returns null if its input is malformed or has an unknown enum
 * value. Decoded data and cursors are views of the input.
 */

const InfoField = { replica: 1, ranges: 2, bytes: 3, maxBytes: 4, retentionMs: 5, inactiveReason: 6, purgedZxid: 7 } as const;
const ListField = { changes: 1, range: 2, hasMore: 3 } as const;
const ChangeField = {
  zxid: 1,
  timeMs: 2,
  type: 3,
  path: 4,
  cause: 5,
  sessionId: 6,
  identities: 7,
  before: 8,
  after: 9,
  cursor: 10,
} as const;
const ReadAtField = { at: 1, znodes: 2 } as const;
const DiffField = { range: 1, differences: 2 } as const;
const DifferenceField = { path: 1, before: 2, after: 3, dataDiffers: 4, aclDiffers: 5 } as const;
const RestoreField = { range: 1, steps: 2 } as const;
const StepField = { path: 1, action: 2, reason: 3 } as const;
const PurgeField = { zxid: 1 } as const;

/** The names of each enum's values, starting with value 1. */
const changeTypes: readonly ChangeType[] = ['created', 'deleted', 'dataChanged', 'aclChanged', 'sequenceAdvanced'];
const changeCauses: readonly ChangeCause[] = ['write', 'sessionClosed', 'sessionExpired', 'cluster'];
const restoreActions: readonly RestoreAction[] = [
  'create',
  'overwrite',
  'delete',
  'keepChanged',
  'keepNewer',
  'skipEphemeral',
  'conflict',
  'failed',
];

export function encodeGetHistoryInfoResponse(info: HistoryInfo): Uint8Array {
  const writer = new ByteWriter(256);
  writer.integerField(InfoField.replica, info.replica);
  for (const range of info.ranges) writeRange(writer, InfoField.ranges, range);
  writer.integerField(InfoField.bytes, info.bytes);
  writer.integerField(InfoField.maxBytes, info.maxBytes);
  writer.integerField(InfoField.retentionMs, info.retentionMs);
  writer.stringField(InfoField.inactiveReason, info.inactiveReason);
  writer.integerField(InfoField.purgedZxid, info.purgedZxid);
  return writer.take();
}

export function decodeGetHistoryInfoResponse(bytes: Uint8Array): HistoryInfo | null {
  const ranges: HistoryRange[] = [];
  const info = { replica: 0, ranges, bytes: 0, maxBytes: 0, retentionMs: 0, inactiveReason: '', purgedZxid: 0 };
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === integerKey(InfoField.replica)) info.replica = reader.int32();
    else if (reader.key === bytesKey(InfoField.ranges)) ranges.push(readRange(reader));
    else if (reader.key === integerKey(InfoField.bytes)) info.bytes = reader.unsigned();
    else if (reader.key === integerKey(InfoField.maxBytes)) info.maxBytes = reader.unsigned();
    else if (reader.key === integerKey(InfoField.retentionMs)) info.retentionMs = reader.unsigned();
    else if (reader.key === bytesKey(InfoField.inactiveReason)) info.inactiveReason = reader.string();
    else if (reader.key === integerKey(InfoField.purgedZxid)) info.purgedZxid = reader.unsigned();
    else reader.skip();
  }
  return reader.failed ? null : info;
}

export function encodeListChangesResponse(response: ListChangesResponse): Uint8Array {
  const writer = new ByteWriter(4_096);
  for (const change of response.changes) {
    const begin = writer.beginMessage(ListField.changes);
    writer.integerField(ChangeField.zxid, change.zxid);
    writer.integerField(ChangeField.timeMs, change.timeMs);
    writer.integerField(ChangeField.type, changeTypes.indexOf(change.type) + 1);
    writer.stringField(ChangeField.path, change.path);
    writer.integerField(ChangeField.cause, changeCauses.indexOf(change.cause) + 1);
    writer.integerField(ChangeField.sessionId, change.sessionId);
    for (const identity of change.identities) writeIdentity(writer, ChangeField.identities, identity);
    writePastZnode(writer, ChangeField.before, change.before);
    writePastZnode(writer, ChangeField.after, change.after);
    writer.bytesField(ChangeField.cursor, change.cursor);
    writer.endMessage(begin);
  }
  writeRange(writer, ListField.range, response.range);
  writer.booleanField(ListField.hasMore, response.hasMore);
  return writer.take();
}

export function decodeListChangesResponse(bytes: Uint8Array): ListChangesResponse | null {
  const changes: Change[] = [];
  let range = NO_RANGE;
  let hasMore = false;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === bytesKey(ListField.changes)) {
      const change = readChange(reader);
      if (change === null) return null;
      changes.push(change);
    } else if (reader.key === bytesKey(ListField.range)) range = readRange(reader);
    else if (reader.key === integerKey(ListField.hasMore)) hasMore = reader.boolean();
    else reader.skip();
  }
  return reader.failed ? null : { changes, range, hasMore };
}

function readChange(reader: ByteReader): Change | null {
  let zxid = 0;
  let timeMs = 0;
  let type: ChangeType | undefined;
  let path = '';
  let cause: ChangeCause | undefined;
  let sessionId = 0;
  const identities: Identity[] = [];
  let before: PastZnode | null = null;
  let after: PastZnode | null = null;
  let cursor = NO_BYTES;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === integerKey(ChangeField.zxid)) zxid = reader.unsigned();
    else if (reader.key === integerKey(ChangeField.timeMs)) timeMs = reader.integer();
    else if (reader.key === integerKey(ChangeField.type)) type = changeTypes[reader.int32() - 1];
    else if (reader.key === bytesKey(ChangeField.path)) path = reader.string();
    else if (reader.key === integerKey(ChangeField.cause)) cause = changeCauses[reader.int32() - 1];
    else if (reader.key === integerKey(ChangeField.sessionId)) sessionId = reader.unsigned();
    else if (reader.key === bytesKey(ChangeField.identities)) identities.push(readIdentity(reader));
    else if (reader.key === bytesKey(ChangeField.before)) before = readPastZnode(reader);
    else if (reader.key === bytesKey(ChangeField.after)) after = readPastZnode(reader);
    else if (reader.key === bytesKey(ChangeField.cursor)) cursor = reader.bytes();
    else reader.skip();
  }
  reader.leave(outer);
  if (type === undefined || cause === undefined) return null;
  return { zxid, timeMs, type, path, cause, sessionId, identities, before, after, cursor };
}

export function encodeReadAtResponse(response: ReadAtResponse): Uint8Array {
  const writer = new ByteWriter(4_096);
  writePoint(writer, ReadAtField.at, response.at);
  for (const znode of response.znodes) writePastZnode(writer, ReadAtField.znodes, znode);
  return writer.take();
}

export function decodeReadAtResponse(bytes: Uint8Array): ReadAtResponse | null {
  let at = NO_POINT;
  const znodes: PastZnode[] = [];
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === bytesKey(ReadAtField.at)) at = readPoint(reader);
    else if (reader.key === bytesKey(ReadAtField.znodes)) znodes.push(readPastZnode(reader));
    else reader.skip();
  }
  return reader.failed ? null : { at, znodes };
}

export function encodeDiffResponse(response: DiffResponse): Uint8Array {
  const writer = new ByteWriter(4_096);
  writeRange(writer, DiffField.range, response.range);
  for (const difference of response.differences) {
    const begin = writer.beginMessage(DiffField.differences);
    writer.stringField(DifferenceField.path, difference.path);
    writePastZnode(writer, DifferenceField.before, difference.before);
    writePastZnode(writer, DifferenceField.after, difference.after);
    writer.booleanField(DifferenceField.dataDiffers, difference.dataDiffers);
    writer.booleanField(DifferenceField.aclDiffers, difference.aclDiffers);
    writer.endMessage(begin);
  }
  return writer.take();
}

export function decodeDiffResponse(bytes: Uint8Array): DiffResponse | null {
  let range = NO_RANGE;
  const differences: Difference[] = [];
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === bytesKey(DiffField.range)) range = readRange(reader);
    else if (reader.key === bytesKey(DiffField.differences)) differences.push(readDifference(reader));
    else reader.skip();
  }
  return reader.failed ? null : { range, differences };
}

function readDifference(reader: ByteReader): Difference {
  let path = '';
  let before: PastZnode | null = null;
  let after: PastZnode | null = null;
  let dataDiffers = false;
  let aclDiffers = false;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === bytesKey(DifferenceField.path)) path = reader.string();
    else if (reader.key === bytesKey(DifferenceField.before)) before = readPastZnode(reader);
    else if (reader.key === bytesKey(DifferenceField.after)) after = readPastZnode(reader);
    else if (reader.key === integerKey(DifferenceField.dataDiffers)) dataDiffers = reader.boolean();
    else if (reader.key === integerKey(DifferenceField.aclDiffers)) aclDiffers = reader.boolean();
    else reader.skip();
  }
  reader.leave(outer);
  return { path, before, after, dataDiffers, aclDiffers };
}

export function encodeRestoreResponse(response: RestoreResponse): Uint8Array {
  const writer = new ByteWriter(4_096);
  writeRange(writer, RestoreField.range, response.range);
  for (const step of response.steps) {
    const begin = writer.beginMessage(RestoreField.steps);
    writer.stringField(StepField.path, step.path);
    writer.integerField(StepField.action, restoreActions.indexOf(step.action) + 1);
    writer.stringField(StepField.reason, step.reason);
    writer.endMessage(begin);
  }
  return writer.take();
}

export function decodeRestoreResponse(bytes: Uint8Array): RestoreResponse | null {
  let range = NO_RANGE;
  const steps: RestoreStep[] = [];
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === bytesKey(RestoreField.range)) range = readRange(reader);
    else if (reader.key === bytesKey(RestoreField.steps)) {
      const step = readStep(reader);
      if (step === null) return null;
      steps.push(step);
    } else reader.skip();
  }
  return reader.failed ? null : { range, steps };
}

function readStep(reader: ByteReader): RestoreStep | null {
  let path = '';
  let action: RestoreAction | undefined;
  let reason = '';
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === bytesKey(StepField.path)) path = reader.string();
    else if (reader.key === integerKey(StepField.action)) action = restoreActions[reader.int32() - 1];
    else if (reader.key === bytesKey(StepField.reason)) reason = reader.string();
    else reader.skip();
  }
  reader.leave(outer);
  return action === undefined ? null : { path, action, reason };
}

export function encodePurgeHistoryResponse(response: { readonly zxid: number }): Uint8Array {
  const writer = new ByteWriter(16);
  writer.integerField(PurgeField.zxid, response.zxid);
  return writer.take();
}

export function decodePurgeHistoryResponse(bytes: Uint8Array): { readonly zxid: number } | null {
  let zxid = 0;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === integerKey(PurgeField.zxid)) zxid = reader.unsigned();
    else reader.skip();
  }
  return reader.failed ? null : { zxid };
}
