/** The names of the objects in a timeline (see DESIGN.md). Each name starts with a zero-padded number, so names sort by that number. */

export const SNAPSHOTS = 'full/';
export const LOGS = 'logs/';
export const HEADS = 'heads/';
export const ENCRYPTED_SUFFIX = '.age';
/** Completes the message for an object that was written for another timeline. */
export const RENAME_BACK = ' (if the timeline was renamed, rename it back)';

const DIGITS = 16;
const TIME = String.raw`(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d\.\d{3})Z`;
const NAME = new RegExp(String.raw`^(\d{16})-(\d{16})-(?<time>${TIME})-(?<chain>[0-9a-f]{8})\.(?<kind>backup|log\.gz)(\.age)?$`);
const TIMELINE = /^(?<clusterId>[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})\.[\w-]+$/;

interface StoredObject {
  /** The key within the timeline. */
  readonly key: string;
  /** The last zxid that the object contains, its cluster time, and the cumulative checksum of the log up to it. */
  readonly index: number;
  readonly timeMs: number;
  readonly chain: number;
}

export interface SnapshotObject extends StoredObject {
  /** The zxid up to which the log was stored before this snapshot. If it is below `index`, the log after it may never have been stored. */
  readonly loggedIndex: number;
}

export interface LogObject extends StoredObject {
  readonly firstIndex: number;
}

export function padded(value: number): string {
  return String(value).padStart(DIGITS, '0');
}

/** Returns the number at the start of a name, or NaN. It also works for the temporary name of an unfinished file. */
export function leadingNumber(name: string): number {
  return Number(/^\d{16}(?=[-.])/.exec(name)?.[0]);
}

export function timelineName(clusterId: string, lineageId: string): string {
  return `${clusterId}.${lineageId === '' ? 'initial' : lineageId}`;
}

/** Returns the cluster ID in the name of a timeline, or null if it is another name. */
export function clusterIdOf(name: string): string | null {
  return TIMELINE.exec(name)?.groups?.['clusterId'] ?? null;
}

function stem({ index, timeMs, chain }: Omit<StoredObject, 'key'>, second: number): string {
  const time = new Date(timeMs).toISOString().replaceAll(/[-:]/g, '');
  return `${padded(index)}-${padded(second)}-${time}-${chain.toString(16).padStart(8, '0')}`;
}

export function snapshotObject(fields: Omit<SnapshotObject, 'key'>, isEncrypted: boolean): SnapshotObject {
  return { ...fields, key: `${SNAPSHOTS}${stem(fields, fields.loggedIndex)}.backup${isEncrypted ? ENCRYPTED_SUFFIX : ''}` };
}

export function logObject(fields: Omit<LogObject, 'key'>, isEncrypted: boolean): LogObject {
  return { ...fields, key: `${LOGS}${stem(fields, fields.firstIndex)}.log.gz${isEncrypted ? ENCRYPTED_SUFFIX : ''}` };
}

export function headKey(term: number): string {
  return `${HEADS}${padded(term)}.json`;
}

function parse(name: string, kind: string): (Omit<StoredObject, 'key'> & { readonly second: number }) | null {
  const match = NAME.exec(name);
  const { time = '', chain = '', kind: found } = match?.groups ?? {};
  const timeMs = Date.parse(time.replace(new RegExp(TIME), '$1-$2-$3T$4:$5:$6Z'));
  if (match === null || found !== kind || Number.isNaN(timeMs)) return null;
  return { index: Number(match[1]), second: Number(match[2]), timeMs, chain: Number.parseInt(chain, 16) };
}

/** Returns null if the name is not that of a snapshot. */
export function parseSnapshotName(name: string): SnapshotObject | null {
  const parsed = parse(name, 'backup');
  return parsed && { key: SNAPSHOTS + name, index: parsed.index, timeMs: parsed.timeMs, chain: parsed.chain, loggedIndex: parsed.second };
}

/** Returns null if the name is not that of a log object. */
export function parseLogName(name: string): LogObject | null {
  const parsed = parse(name, 'log.gz');
  return parsed && { key: LOGS + name, index: parsed.index, timeMs: parsed.timeMs, chain: parsed.chain, firstIndex: parsed.second };
}
