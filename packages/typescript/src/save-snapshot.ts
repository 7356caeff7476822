import { ErrorCode, type SaveSnapshotResponse, type SavedSnapshotHeader } from '@grove/wire';
import { onAbort } from './abort-listeners';
import type { UnaryOptions } from './admin-call';
import { checkOptions } from './argument-checks';
import type { Auth } from './client-options';
import { credentialsWithin } from './credential-deadline';
import { openChannel } from './grpc-channel';
import { snapshotTypes } from './option-types';
import { GroveError } from './session';
import { pinnedCluster } from './session/cluster-mismatch-error';
import { callStream } from './stub-calls';
import { stubOf } from './stubs';
import { channelCredentials } from './tls';

/** Options for {@link saveSnapshot}. */
export interface SaveSnapshotOptions extends Omit<UnaryOptions, 'timeoutMs'> {
  /** Credentials for the call. Saving a snapshot requires a superuser. */
  readonly auth?: readonly Auth[];
  /**
   * Fail if the replica sends nothing for this many milliseconds. The first message may take four times as long, because the replica must
   * build the snapshot before sending it. Default: 30,000.
   */
  readonly silenceMsMax?: number;
  /** Aborts the download. */
  readonly signal?: AbortSignal;
}

/** A snapshot that is being downloaded. */
export interface SavedSnapshot {
  /** The snapshot's metadata. */
  readonly header: SavedSnapshotHeader;
  /** The snapshot's data. It can be iterated once, and throws if the snapshot is incomplete. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

const SILENCE_MS_MAX = 30_000;
const FIRST_MESSAGE_TIMEOUT_FACTOR = 4;

/**
 * Downloads a consistent snapshot of the cluster's state from the replica at `endpoint`. If the download fails, restart it from the
 * beginning, on any replica.
 * @throws {@link GroveError} NOAUTH, CONNECTIONLOSS or MARSHALLINGERROR. Iterating over `chunks` can also throw.
 */
export async function saveSnapshot(endpoint: string, options: SaveSnapshotOptions = {}): Promise<SavedSnapshot> {
  checkOptions(options, snapshotTypes);
  const parts = receiveParts(endpoint, options);
  const first = await parts.next();
  if (first.done === true || !('header' in first.value)) {
    await parts.return();
    throw malformedSnapshotError(endpoint);
  }
  return { header: first.value.header, chunks: chunksOf(endpoint, parts) };
}

async function* chunksOf(endpoint: string, parts: AsyncIterable<SaveSnapshotResponse>): AsyncGenerator<Uint8Array> {
  let chunks = 0;
  let bytes = 0;
  for await (const part of parts) {
    if ('chunk' in part) {
      chunks += 1;
      bytes += part.chunk.length;
      yield part.chunk;
    } else if ('end' in part && part.end.chunks === chunks && part.end.bytes === bytes) return;
    else throw malformedSnapshotError(endpoint);
  }
  throw new GroveError(ErrorCode.CONNECTIONLOSS, '', `${endpoint} closed the stream before the snapshot was complete`);
}

function malformedSnapshotError(endpoint: string): GroveError {
  return new GroveError(ErrorCode.MARSHALLINGERROR, '', `${endpoint} sent a malformed snapshot`);
}

async function* receiveParts(
  endpoint: string,
  { auth = [], signal, silenceMsMax = SILENCE_MS_MAX, ...connection }: SaveSnapshotOptions,
): AsyncGenerator<SaveSnapshotResponse, void, void> {
  const cluster = pinnedCluster(connection.clusterId);
  let timeoutMs = silenceMsMax * FIRST_MESSAGE_TIMEOUT_FACTOR;
  const credentials = await credentialsWithin(auth, timeoutMs, signal);
  const channel = openChannel(endpoint, channelCredentials(connection));
  const stop = new AbortController();
  const unsubscribe = signal && onAbort(signal, () => stop.abort(signal.reason));
  const giveUp = (): void => stop.abort(new GroveError(ErrorCode.CONNECTIONLOSS, '', `${endpoint} sent nothing for ${timeoutMs / 1000} s`));
  let timer = setTimeout(giveUp, timeoutMs);
  try {
    signal?.throwIfAborted();
    const request = { fields: {}, call: { credentials } };
    for await (const part of callStream({ endpoint, cluster, channel, signal: stop.signal }, stubOf('SaveSnapshot'), request)) {
      // The timer runs only while the replica is awaited, so that a slow consumer does not trigger it.
      clearTimeout(timer);
      yield part;
      timer = setTimeout(giveUp, (timeoutMs = silenceMsMax));
    }
  } finally {
    clearTimeout(timer);
    unsubscribe?.();
    channel.close();
  }
}
