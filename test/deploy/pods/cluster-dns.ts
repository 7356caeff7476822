import { createSocket, type Socket } from 'node:dgram';
import { isIP } from 'node:net';

const PORT = 53;
const HEADER_BYTES = 12;
const TYPES = { 4: 1, 6: 28 } as const;
const CLASS_IN = 1;
const TTL_S = 5;
/** Header flags: response, authoritative, recursion desired and available. */
const RESPONSE_FLAGS = 0x85_80;
const NO_SUCH_NAME = 3;
/** Compression pointer to the name in the question section. */
const SAME_NAME = 0xc0_00 | HEADER_BYTES;

/** Returns the addresses of a name, or null if the name does not exist. */
export type Lookup = (name: string) => readonly string[] | null;

/** A minimal DNS server for the pods (RFC 1035). */
export class ClusterDns {
  private constructor(private readonly socket: Socket) {}

  /** Starts the server. `keptMs` is how long it caches the result of a lookup. */
  static async start(address: string, keptMs: number, lookup: Lookup): Promise<ClusterDns> {
    const kept = cached(keptMs, lookup);
    const socket = createSocket(isIP(address) === 6 ? 'udp6' : 'udp4');
    socket.on('message', (question, { port, address: sender }) => socket.send(buildResponse(question, kept), port, sender));
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject);
      socket.bind(PORT, address, resolve);
    });
    return new ClusterDns(socket);
  }

  close(): void {
    this.socket.close();
  }
}

function cached(keptMs: number, lookup: Lookup): Lookup {
  const cache = new Map<string, { readonly found: readonly string[] | null; readonly untilMs: number }>();
  return (name) => {
    const known = cache.get(name);
    if (known !== undefined && performance.now() < known.untilMs) return known.found;
    const found = lookup(name);
    cache.set(name, { found, untilMs: performance.now() + keptMs });
    return found;
  };
}

function buildResponse(question: Buffer, lookup: Lookup): Buffer {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = question.readUInt8(at); length > 0; length = question.readUInt8(at)) {
    labels.push(question.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  const type = question.readUInt16BE(at + 1);
  const found = lookup(labels.join('.').toLowerCase());
  const records = (found ?? []).filter((address) => TYPES[isIP(address) === 6 ? 6 : 4] === type).map(recordOf);
  const header = Buffer.alloc(HEADER_BYTES);
  question.copy(header, 0, 0, 2);
  header.writeUInt16BE(RESPONSE_FLAGS | (found === null ? NO_SUCH_NAME : 0), 2);
  header.writeUInt16BE(1, 4);
  header.writeUInt16BE(records.length, 6);
  return Buffer.concat([header, question.subarray(HEADER_BYTES, at + 5), ...records]);
}

function recordOf(address: string): Buffer {
  const bytes = isIP(address) === 6 ? bytesOfIpv6(address) : Buffer.from(address.split('.').map(Number));
  const record = Buffer.alloc(12);
  record.writeUInt16BE(SAME_NAME, 0);
  record.writeUInt16BE(TYPES[bytes.length === 4 ? 4 : 6], 2);
  record.writeUInt16BE(CLASS_IN, 4);
  record.writeUInt32BE(TTL_S, 6);
  record.writeUInt16BE(bytes.length, 10);
  return Buffer.concat([record, bytes]);
}

function bytesOfIpv6(address: string): Buffer {
  const [before = [], after = []] = address.split('::').map((half) => half.split(':').filter((group) => group !== ''));
  const groups = [...before, ...Array.from({ length: 8 - before.length - after.length }, () => '0'), ...after];
  return Buffer.from(groups.map((group) => group.padStart(4, '0')).join(''), 'hex');
}
