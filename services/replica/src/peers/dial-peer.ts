import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { dialOptions, resolveHost } from '@grove/platform/name-cache';
import type { Member } from '@grove/raft';
import type { PeerSettings } from '../configuration/configuration';
import { secureOptions } from '../configuration/tls';

/** The error code of a dial to a host that the resolver knows to be down. */
const NO_POD = 'ENOPOD';

/** Returns true if a dial's error shows that no process runs at the address, as opposed to a failure of the network or of a lookup. */
export function showsNoProcess(error: NodeJS.ErrnoException): boolean {
  // A name with several addresses fails with one error for each.
  const errors = 'errors' in error ? (error.errors as NodeJS.ErrnoException[]) : [error];
  return errors.every(({ code }) => code === 'ECONNREFUSED' || code === NO_POD);
}

/** Returns the host of `host:port`, without the brackets of an IPv6 address. */
export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[(.*)\]$/, '$1');
}

/**
 * Starts connecting to `host:port`. With TLS, the peer's certificate must match the host, however the host was resolved. A caller that
 * redials by itself sets `prefersCached`, to connect to the last good addresses while the name is looked up.
 */
export function dialPeer(address: string, { tls, resolver }: Pick<PeerSettings, 'tls' | 'resolver'>, prefersCached = false): Socket {
  const host = hostOf(address);
  const port = Number(address.slice(address.lastIndexOf(':') + 1));
  // An attempt to connect to an outdated IP address may get no response at all, so end it and let the caller dial again.
  const onOutdated = (): void => {
    if (socket.connecting) socket.destroy(new Error(`the IP address of ${host} is outdated`));
  };
  const resolve = async (): Promise<readonly string[]> => {
    const found = (await resolver?.resolve(host, onOutdated)) ?? (await resolveHost(host, { prefersCached, onOutdated }));
    if (found.length === 0) throw Object.assign(new Error(`${host} has no IP address`), { code: NO_POD });
    return found;
  };
  const target = { host, port, ...dialOptions(resolve) };
  const socket: Socket =
    tls === null
      ? connect({ ...target, noDelay: true })
      : connectTls({
          ...target,
          ...secureOptions(tls),
          ALPNProtocols: ['h2'],
          // SNI allows only hostnames, not IP addresses.
          ...(isIP(host) === 0 ? { servername: host } : {}),
        });
  return socket.setNoDelay(true);
}

/**
 * Calls `onStep` whenever a dial advances: the name is resolved, a handshake completes, or the first bytes arrive. Time limits start again
 * at each step, because every round trip waits behind the queued data of a congested link.
 */
export function onDialStep(socket: Socket, onStep: () => void): void {
  for (const event of ['lookup', 'connect', 'secureConnect', 'data']) socket.once(event, () => socket.destroyed || onStep());
}

/** Returns the address at which to dial a member, which `--previous-members` may put in place of the stored one. */
export function dialedAddress({ moves = [] }: PeerSettings, id: number, stored: string): string {
  return moves.find((move) => move.id === id && move.from === stored)?.to ?? stored;
}

/** Returns the members with the peer addresses at which to dial them. */
export function dialedMembers(settings: PeerSettings, members: readonly Member[]): Member[] {
  return members.map((member) => ({ ...member, peerAddress: dialedAddress(settings, member.id, member.peerAddress) }));
}
