import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';

/** The request metadata (HTTP header) in which a client names the cluster that it expects. */
export const CLUSTER_ID_METADATA = 'grove-cluster-id';

/** The size of a cluster ID in binary form. */
export const CLUSTER_ID_BYTES = 16;

/** The field number of `cluster_id` in SessionResponse and WatchResponse. */
const STREAM_FIELD = 15;
const STREAM_KEY = (STREAM_FIELD << 3) | 2;

/** Returns true if the text is a UUID, in either letter case. Cluster IDs are compared in lowercase. */
export function isClusterId(text: string): boolean {
  return /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text);
}

/** Formats 16 bytes as a lowercase UUID. */
export function clusterIdText(bytes: Uint8Array): string {
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Returns a copy of an encoded SessionResponse or WatchResponse that starts with the `cluster_id` field. */
export function withClusterId(response: Uint8Array, clusterId: string): Uint8Array {
  const writer = new ByteWriter(64);
  writer.stringField(STREAM_FIELD, clusterId);
  const field = writer.view();
  const joined = new Uint8Array(field.length + response.length);
  joined.set(field);
  joined.set(response, field.length);
  return joined;
}

/** Returns the `cluster_id` of an encoded SessionResponse or WatchResponse, or null. A response without one costs a single comparison. */
export function clusterIdOf(response: Uint8Array): string | null {
  if (response[0] !== STREAM_KEY) return null;
  const reader = new ByteReader(response);
  const text = reader.next() ? reader.string() : '';
  return isClusterId(text) ? text : null;
}
