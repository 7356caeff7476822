import type { ClusterMember } from '@grove/wire';

/** The metadata at the start of a backup file. */
export interface BackupHeader {
  /** The cluster's name. */
  readonly cluster: string;
  /** Time of the last write that the backup includes, in Unix milliseconds, according to the cluster's clock. */
  readonly timeMs: number;
  /** The zxid of the last write in the backup. */
  readonly zxid: number;
  readonly znodes: number;
  /** Number of sessions that were active when the snapshot was taken. */
  readonly sessions: number;
  /** Checksum of the replicated state, as 16 hexadecimal digits. The state that is loaded from the backup must have the same checksum. */
  readonly digest: string;
  /** The cluster's feature level (the version number that determines which replicated features are enabled). */
  readonly featureLevel: number;
  /** The cluster ID that clients see, a UUID. Absent below feature level 4. */
  readonly clusterUuid?: string;
  /** The lineage ID, which changes with each recovery. Empty if the cluster was bootstrapped from scratch. */
  readonly clusterId: string;
  /** Lineage IDs of the earlier clusters that this cluster's data came from. */
  readonly earlierClusterIds: readonly string[];
  /** The members when the snapshot was taken. */
  readonly members: readonly ClusterMember[];
  /** The Grove version that wrote the file. */
  readonly version: string;
  /** Time when the file was written, in Unix milliseconds. For an exported moment, the last time at which it is known to have been current. */
  readonly savedMs: number;
}

/** Serializes the header as one line of JSON, with the most useful fields first so that `head -c 200 FILE` shows them. */
export function headerText(header: BackupHeader): string {
  const { cluster, timeMs, savedMs, zxid, znodes, ...more } = header;
  return JSON.stringify({ cluster, time: timeText(timeMs), zxid, znodes, ...more, saved: timeText(savedMs) });
}

/** Parses the JSON header of a backup, ignoring unknown fields. Returns null if the text is not a JSON object. */
export function parseHeader(text: string): BackupHeader | null {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return null;
  }
  if (typeof value !== 'object' || value === null) return null;
  const fields = value as Readonly<Record<string, unknown>>;
  const textOf = (name: string): string => (typeof fields[name] === 'string' ? fields[name] : '');
  const numberOf = (name: string): number => (Number.isSafeInteger(fields[name]) ? (fields[name] as number) : 0);
  const listOf = (name: string): readonly unknown[] => (Array.isArray(fields[name]) ? (fields[name] as readonly unknown[]) : []);
  return {
    cluster: textOf('cluster'),
    timeMs: Date.parse(textOf('time')) || 0,
    zxid: numberOf('zxid'),
    znodes: numberOf('znodes'),
    sessions: numberOf('sessions'),
    digest: textOf('digest'),
    featureLevel: numberOf('featureLevel'),
    ...(textOf('clusterUuid') !== '' && { clusterUuid: textOf('clusterUuid') }),
    clusterId: textOf('clusterId'),
    earlierClusterIds: listOf('earlierClusterIds').map(String),
    members: listOf('members') as readonly ClusterMember[],
    version: textOf('version'),
    savedMs: Date.parse(textOf('saved')) || 0,
  };
}

function timeText(ms: number): string {
  return new Date(ms).toISOString();
}
