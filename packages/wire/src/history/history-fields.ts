import { readAcl, writeAcl } from '../client/acl';
import type { Acl } from '../client/acl';
import { readStat, writeStat } from '../client/stat';
import type { Stat } from '../client/stat';
import type { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';
import type { HistoryPoint, HistoryRange, Moment, PastZnode } from './history-types';

/** Codecs for the messages of proto/grove/v1/history.proto that occur as fields of several requests or responses. */

const MomentField = { zxid: 1, timeMs: 2 } as const;
const PointField = { zxid: 1, timeMs: 2 } as const;
const RangeField = { first: 1, last: 2 } as const;
const ZnodeField = { path: 1, data: 2, noData: 3, stat: 4, acl: 5, unreadable: 6 } as const;

export const NO_BYTES: Uint8Array = new Uint8Array(0);
/** The values of absent message fields. */
export const NO_POINT: HistoryPoint = { zxid: 0, timeMs: 0 };
export const NO_RANGE: HistoryRange = { first: NO_POINT, last: NO_POINT };

/** Returns the key of an integer, enum or bool field. */
export function integerKey(field: number): number {
  return field << 3;
}

/** Returns the key of a string, bytes or message field. */
export function bytesKey(field: number): number {
  return (field << 3) | 2;
}

/** Writes nothing for null, which is the current state. */
export function writeMoment(writer: ByteWriter, field: number, moment: Moment | null): void {
  if (moment === null) return;
  const begin = writer.beginMessage(field);
  if ('zxid' in moment) writer.presentIntegerField(MomentField.zxid, moment.zxid);
  else writer.presentIntegerField(MomentField.timeMs, moment.timeMs);
  writer.endMessage(begin);
}

/** Reads the Moment at the reader's current field. Returns null if neither of its fields is set. */
export function readMoment(reader: ByteReader): Moment | null {
  let moment: Moment | null = null;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === integerKey(MomentField.zxid)) moment = { zxid: reader.integer() };
    else if (reader.key === integerKey(MomentField.timeMs)) moment = { timeMs: reader.integer() };
    else reader.skip();
  }
  reader.leave(outer);
  return moment;
}

export function writePoint(writer: ByteWriter, field: number, point: HistoryPoint): void {
  const begin = writer.beginMessage(field);
  writer.integerField(PointField.zxid, point.zxid);
  writer.integerField(PointField.timeMs, point.timeMs);
  writer.endMessage(begin);
}

export function readPoint(reader: ByteReader): HistoryPoint {
  let zxid = 0;
  let timeMs = 0;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === integerKey(PointField.zxid)) zxid = reader.integer();
    else if (reader.key === integerKey(PointField.timeMs)) timeMs = reader.integer();
    else reader.skip();
  }
  reader.leave(outer);
  return { zxid, timeMs };
}

export function writeRange(writer: ByteWriter, field: number, range: HistoryRange): void {
  const begin = writer.beginMessage(field);
  writePoint(writer, RangeField.first, range.first);
  writePoint(writer, RangeField.last, range.last);
  writer.endMessage(begin);
}

export function readRange(reader: ByteReader): HistoryRange {
  let first = NO_POINT;
  let last = NO_POINT;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === bytesKey(RangeField.first)) first = readPoint(reader);
    else if (reader.key === bytesKey(RangeField.last)) last = readPoint(reader);
    else reader.skip();
  }
  reader.leave(outer);
  return { first, last };
}

/** Writes nothing for null. For a znode without a Stat, writes only the path. */
export function writePastZnode(writer: ByteWriter, field: number, znode: PastZnode | null): void {
  if (znode === null) return;
  const begin = writer.beginMessage(field);
  writer.stringField(ZnodeField.path, znode.path);
  if (znode.stat === null) writer.booleanField(ZnodeField.unreadable, true);
  else {
    writer.bytesField(ZnodeField.data, znode.data);
    writer.booleanField(ZnodeField.noData, znode.noData);
    writeStat(writer, ZnodeField.stat, znode.stat);
    for (const entry of znode.acl) writeAcl(writer, ZnodeField.acl, entry);
  }
  writer.endMessage(begin);
}

/** The data is a view of the input buffer, not a copy. */
export function readPastZnode(reader: ByteReader): PastZnode {
  let path = '';
  let data = NO_BYTES;
  let noData = false;
  let stat: Stat | null = null;
  const acl: Acl[] = [];
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === bytesKey(ZnodeField.path)) path = reader.string();
    else if (reader.key === bytesKey(ZnodeField.data)) data = reader.bytes();
    else if (reader.key === integerKey(ZnodeField.noData)) noData = reader.boolean();
    else if (reader.key === bytesKey(ZnodeField.stat)) {
      const znodeEnd = reader.enter();
      stat = readStat(reader);
      reader.leave(znodeEnd);
    } else if (reader.key === bytesKey(ZnodeField.acl)) acl.push(readAcl(reader));
    else reader.skip();
  }
  reader.leave(outer);
  return { path, data, noData, stat, acl };
}
