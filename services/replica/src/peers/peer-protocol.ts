import { decodeControl, encodeControl, type PeerHello as WireHello } from '@grove/wire';
import type { PeerChannel, PeerIdentity, PeerStatus } from '@grove/engine';
import type { CallEvents, ConnectionOptions } from '@grove/http2';
import type { PeerSettings } from '../configuration/configuration';
import { reportFault } from '../connections/fault-scope';

export const peerChannels: readonly PeerChannel[] = ['control', 'append', 'snapshot'];

/** The grove.peer.v1.PeerService method for each channel. */
export const pathOfChannel: { readonly [Channel in PeerChannel]: string } = {
  control: '/grove.peer.v1.PeerService/Control',
  append: '/grove.peer.v1.PeerService/Append',
  snapshot: '/grove.peer.v1.PeerService/Snapshot',
};

/** The method that returns the identity of the listening process. */
export const identifyPath = '/grove.peer.v1.PeerService/Identify';

/** The method that answers a client's request on behalf of another member. */
export const relayPath = '/grove.peer.v1.PeerService/Relay';
export const missedEventsPath = '/grove.peer.v1.PeerService/ReadMissedEvents';

/**
 * Names of a stream's response headers. The first header holds the ID of the listening process. The second holds the reason why that
 * process does not recognize the dialer as a member.
 */
export const processField = 'grove-process';
export const notCountedField = 'grove-not-counted';
/** The response header with the replica ID of the listening process. */
export const replicaField = 'grove-replica';

export const channelOfPath: ReadonlyMap<string, PeerChannel> = new Map(peerChannels.map((channel) => [pathOfChannel[channel], channel]));

/** HTTP/2 flow control window. It fits several maximum-size append messages, so that flow control never stalls a partly sent log block. */
const RECEIVE_WINDOW_BYTES = 8 * 1024 * 1024;
/** Maximum memory allocated for a message before its bytes arrive. */
const PREALLOCATED_BYTES_MAX = 24 * 1024 * 1024;

/**
 * Known values of the `grove-not-counted` header, which gives the reason why the peer does not recognize this process as a member. An
 * unknown value from a later version is treated as 'unreached', a status that requires nothing from the dialer except waiting.
 */
const notCountedStatuses: readonly PeerStatus[] = ['copy', 'other', 'forgotten', 'superseded', 'foreign'];

export function parsePeerStatus(notCounted: string | undefined): PeerStatus {
  if (notCounted === undefined) return 'counts';
  return notCountedStatuses.find((peerStatus) => peerStatus === notCounted) ?? 'unreached';
}

/** Returns the HTTP/2 options for both ends of a peer connection. */
export function connectionOptions(settings: PeerSettings, messageBytesMax: number, callsMax: number): ConnectionOptions {
  const { keepaliveMs, keepaliveTimeoutMs } = settings;
  return {
    receiveWindowBytes: RECEIVE_WINDOW_BYTES,
    messageBytesMax,
    preallocatedBytesMax: Math.min(messageBytesMax, PREALLOCATED_BYTES_MAX),
    callsMax,
    keepaliveMs,
    keepaliveTimeoutMs,
    onException: reportFault,
  };
}

/** Ignores an incoming call. A peer never starts a call on a connection that this replica dialed. */
export function ignoreCall(): CallEvents {
  return { onMessage: () => undefined, onEnd: () => undefined, onLost: () => undefined };
}

/**
 * The first message of every stream, which identifies the dialer. Its encoding is the same on all three channels and in the Identify
 * request and response.
 */
export type PeerHello = Pick<WireHello, 'replica' | 'cluster' | 'incarnation' | 'featureLevel'> & Partial<Omit<WireHello, 'type'>>;

export function identityOf(hello: WireHello): PeerIdentity {
  const { incarnation, process, dataDirProgress, featureLevelMin, clusterUuid, memberIncarnations: incarnations } = hello;
  const lineage = hello.joins ? null : { id: hello.lineageId, earlierIds: hello.earlierLineageIds };
  const clusterIdentity = incarnations.length === 0 ? undefined : { clusterUuid, incarnations };
  return { incarnation, process, dataDirProgress, featureLevelMin, lineage, clusterIdentity };
}

export function encodeHello(hello: PeerHello): Uint8Array {
  return encodeControl({ type: 'hello', ...hello });
}

/** Returns null if the message is malformed or is not a hello. */
export function decodeHello(message: Uint8Array): WireHello | null {
  const decoded = decodeControl(message);
  return decoded?.type === 'hello' && decoded.process !== '' ? decoded : null;
}
