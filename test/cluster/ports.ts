import { createServer, type Server } from 'node:net';

/**
 * The range of ports that tests use. It is below Linux's ephemeral range (32768 and up), so an outgoing connection cannot take the port of
 * a replica that a test has stopped.
 */
const PORT_MIN = 12_000;
const PORT_MAX = 31_000;

/**
 * The number of ports that a process reserves at a time. A process claims a block of ports by listening on the block's last port. Two test
 * processes therefore never use the same port, even while a replica is down.
 */
const BLOCK = 64;
const BLOCKS = Math.floor((PORT_MAX - PORT_MIN) / BLOCK);

/** `next` and `end` delimit the unused ports of the block that this process reserved most recently. */
let next = 0;
let end = 0;

/** Returns `count` consecutive free TCP ports on loopback, reserved for the lifetime of this process. */
export async function freePorts(count: number): Promise<number[]> {
  if (count >= BLOCK) throw new Error(`cannot reserve ${count} ports at once; the maximum is ${BLOCK - 1}`);
  for (;;) {
    if (next + count > end) {
      end = await reserveBlock();
      next = end - BLOCK + 1;
    }
    const first = next;
    next += count;
    const ports = Array.from({ length: count }, (_, offset) => first + offset);
    const free = await Promise.all(ports.map(isFree));
    if (free.every(Boolean)) return ports;
  }
}

/** Reserves a block of ports that no other test process owns, and returns the last port of the block. */
async function reserveBlock(): Promise<number> {
  const start = Math.floor(Math.random() * BLOCKS);
  for (let block = 0; block < BLOCKS; block++) {
    const last = PORT_MIN + (((start + block) % BLOCKS) + 1) * BLOCK - 1;
    const owner = await listenOn(last);
    owner?.unref();
    if (owner !== null) return last;
  }
  throw new Error(`cannot find a block of ${BLOCK} free ports between ${PORT_MIN} and ${PORT_MAX}`);
}

async function isFree(port: number): Promise<boolean> {
  const server = await listenOn(port);
  if (server === null) return false;
  await new Promise((resolve) => server.close(resolve));
  return true;
}

function listenOn(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(null));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
