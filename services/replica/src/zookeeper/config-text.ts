import type { EngineStatus } from '@grove/engine';

/** The cluster members, as in the engine's status. */
export type Members = readonly Omit<EngineStatus['config']['members'][number], 'incarnation'>[];

const ADDRESS = /^(.+):([0-9]+)$/;
const MEMBER = /^server\.([0-9]+)=(.+):(participant|observer);(.+)$/;
const PORT_MAX = 65_535;
const TEXT = new TextDecoder();

/**
 * Parses the members from the stored data of /zookeeper/config. Returns null if the membership has never changed. Unlike the members in the
 * engine's current status, the parsed members always match the znode's version.
 */
export function parseMembers(data: Uint8Array): Members | null {
  if (data.length === 0) return null;
  return TEXT.decode(data)
    .split('\n')
    .flatMap((line) => {
      const [, id = '', peerAddress = '', role = '', clientAddress = ''] = MEMBER.exec(line) ?? [];
      return id === '' ? [] : [{ id: Number(id), voter: role === 'participant', peerAddress, clientAddress }];
    });
}

/**
 * Formats /zookeeper/config for ZooKeeper clients: one line per member, `server.N=host:port:port:role;host:port`, followed by the version
 * (the zxid of the last change) in hexadecimal.
 * The second port is ZooKeeper's election port. Grove has no election port, and ZooKeeper's parser rejects a repeated port, so the port
 * number next to the peer port is shown.
 * The last address on each line is for ZooKeeper clients. Curator replaces its connect string with these addresses, so they are included
 * only if reconfig is enabled. Grove stores only gRPC addresses, so each member's ZooKeeper port is assumed to be its gRPC port plus
 * `distance`. If `distance` is null, client addresses are omitted.
 */
export function zooKeeperConfig(members: Members, version: number, distance: number | null): string {
  const lines = members.map(({ id, peerAddress, clientAddress, voter }) => {
    const [, clientHost = clientAddress, clientPort = '0'] = ADDRESS.exec(clientAddress) ?? [];
    const [, , peerPort = '0'] = ADDRESS.exec(peerAddress) ?? [];
    const electionPort = Number(peerPort) === PORT_MAX ? PORT_MAX - 1 : Number(peerPort) + 1;
    const server = `server.${id}=${peerAddress}:${electionPort}:${voter ? 'participant' : 'observer'}`;
    return distance === null ? server : `${server};${clientHost}:${Number(clientPort) + distance}`;
  });
  return [...lines, `version=${version.toString(16)}`].join('\n');
}
