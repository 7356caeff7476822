import { randomBytes } from 'node:crypto';
import { connect } from 'node:tls';
import type { PeerIdentity } from '@grove/engine';
import { refreshHost } from '@grove/platform/name-cache';
import type { Configuration, PeerSettings } from '../configuration/configuration';
import { dialPeer, hostOf } from '../peers/dial-peer';
import { identify } from '../peers/identify';
import { withoutTls } from '../peers/plaintext-fallback';
import { SystemClock } from '../process/clock';

const HANDSHAKE_TIMEOUT_MS = 1_000;

type Member = Configuration['engine']['initialMembers'][number];

/** Describes each other member that is running and has data, or that is running with TLS settings that keep it from being asked. */
export async function describeRunningMembers({ engine, peer }: Configuration): Promise<string[]> {
  const { replica, clusterName, featureLevel, initialMembers } = engine;
  const hello = { replica, cluster: clusterName, featureLevel, incarnation: '', process: randomBytes(8).toString('hex'), joins: true };
  const ask = ({ id, peerAddress }: Member, settings: PeerSettings): Promise<PeerIdentity | null> =>
    new Promise((done) => identify(id, peerAddress, hello, settings, new SystemClock(), done));
  const describe = async (member: Member): Promise<string[]> => {
    const { id, peerAddress } = member;
    // A slow lookup must not make a running member count as unreachable.
    await refreshHost(hostOf(peerAddress));
    const identity = (await ask(member, peer)) ?? (peer.tls === null ? null : await ask(member, withoutTls(peer)));
    if (identity !== null) return identity.lineage === null ? [] : [`replica ${id} is running at ${peerAddress} and has data`];
    if (!(await speaksTls(peerAddress, peer))) return [];
    return [`replica ${id} is running at ${peerAddress}, but cannot be asked for its data with these --peer-tls-* and --cluster settings`];
  };
  return (await Promise.all(initialMembers.filter(({ id }) => id !== replica).map(describe))).flat();
}

/** An open port proves nothing, because a proxy accepts connections for a replica that is down. Nothing is sent after the handshake. */
function speaksTls(address: string, settings: PeerSettings): Promise<boolean> {
  return new Promise((done) => {
    const socket = dialPeer(address, withoutTls(settings));
    const timer = setTimeout(() => finish(false), HANDSHAKE_TIMEOUT_MS);
    const finish = (result: boolean): void => {
      clearTimeout(timer);
      socket.destroy();
      done(result);
    };
    socket.on('error', () => finish(false));
    socket.once('connect', () =>
      connect({ socket, rejectUnauthorized: false, ALPNProtocols: ['h2'] }, () => finish(true)).on('error', () => finish(false)),
    );
  });
}
