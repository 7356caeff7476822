import { connect } from 'node:net';
import type { Address } from '../config/member-address';

const TIMEOUT_MS = 2_000;
const REPLY_CHARACTERS_MAX = 4_096;

/** Returns the last zxid of a client port, or null unless a server there serves clients. */
export async function queryServedZxid(address: Address): Promise<number | null> {
  const zxid = /^Zxid: (0x[0-9a-f]+)\nMode: (?:leader|follower|observer|standalone)$/m.exec(await srvr(address))?.[1];
  return zxid === undefined ? null : Number(zxid);
}

/** Returns true if ZooKeeper serves clients at a client port. Grove names itself in its version. */
export async function servesZooKeeper(address: Address): Promise<boolean> {
  return /^Zookeeper version: (?!.*-grove-)/m.test(await srvr(address));
}

/** Sends `srvr`, which ZooKeeper always allows. Returns what arrives before the connection ends or fails. */
function srvr({ host, port }: Address): Promise<string> {
  return new Promise((resolve) => {
    let reply = '';
    const socket = connect({ host, port, autoSelectFamily: true, timeout: TIMEOUT_MS }, () => socket.write('srvr'));
    socket.on('data', (piece) => {
      reply += piece.toString('latin1');
      if (reply.length > REPLY_CHARACTERS_MAX) socket.destroy();
    });
    socket.on('timeout', () => socket.destroy());
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(reply));
  });
}
