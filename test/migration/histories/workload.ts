import type { SeededRandom } from '@grove/test-kit';
import type { ImportedZnode } from '@grove/wire';
import { CreateFlag, type CreateRequest, type ZooKeeperAcl, type ZooKeeperRequest } from '@grove/zookeeper-wire';
import type { Reply } from '@grove/zookeeper-wire/testing/test-connection';
import { pause } from '../../cluster/until';
import { Session } from './session';

const CLIENTS = 4;
const PIPELINE = 12;
const LONG_TIMEOUT_MS = 500_000;
const SHORT_TIMEOUT_MS = 1_000;
const RECONNECT_MS = 50;
export const OPEN_ACL: readonly ZooKeeperAcl[] = [{ rights: 31, scheme: 'world', id: 'anyone' }];
const SEQUENCE_SUFFIX = /\d{10}$/;

/** Remembers the kinds and TTLs of created znodes, which ZooKeeper does not show to clients. */
export class KindLedger {
  private readonly acknowledged = new Map<string, string>();
  private readonly requested = new Set<string>();

  request(create: CreateRequest): void {
    this.requested.add(`${create.path} ${kindOf(create)}`);
  }

  acknowledge(create: CreateRequest, path: string, czxid: number): void {
    this.acknowledged.set(`${path} ${czxid}`, kindOf(create));
  }

  /** If the reply to a create was lost, any kind that was requested for the path is right. */
  isRight({ path, czxid, kind, ttlMs }: ImportedZnode): boolean {
    const known = czxid === 0 ? 'persistent 0' : this.acknowledged.get(`${path} ${czxid}`);
    const actual = `${kind} ${ttlMs}`;
    return known === undefined ? this.requested.has(`${path.replace(SEQUENCE_SUFFIX, '')} ${actual}`) : known === actual;
  }
}

function kindOf({ flags, ttlMs }: CreateRequest): string {
  if (ttlMs !== undefined) return `ttl ${ttlMs}`;
  if (flags === CreateFlag.container) return 'container 0';
  return flags === CreateFlag.ephemeral || flags === CreateFlag.ephemeralSequential ? 'ephemeral 0' : 'persistent 0';
}

/** Pipelines random writes below one root from several sessions. Few names are used, so paths are often deleted and created again. */
export class Workload {
  replies = 0;
  /** The highest zxid of a successful write. */
  acknowledgedZxid = 0;
  /** The negotiated timeouts of all sessions that were opened. */
  readonly timeouts = new Map<bigint, number>();
  private readonly names: readonly string[];
  private readonly sessions = new Set<Session>();
  private clients: Promise<void>[] = [];
  private isRunning = false;

  constructor(
    private readonly root: string,
    private readonly random: SeededRandom,
    private readonly endpoints: () => readonly string[],
    private readonly ledger: KindLedger,
    usesNonAscii: boolean,
    /** Whether to send only the requests of ZooKeeper 3.4. */
    private readonly isLegacy = false,
  ) {
    this.names = ['a', 'b', 'c', usesNonAscii ? 'ü 木' : 'd'];
  }

  /** Creates the root, and a quota on it. */
  async prepare(session: Session): Promise<void> {
    const quota = `/zookeeper/quota${this.root}`;
    const znodes = { [this.root]: '', [quota]: '', [`${quota}/zookeeper_limits`]: 'count=100000,bytes=-1' };
    for (const [path, text] of Object.entries({ ...znodes, [`${quota}/zookeeper_stats`]: 'count=0,bytes=0' })) {
      const create = { type: 'create', path, data: Buffer.from(text), acl: OPEN_ACL, flags: CreateFlag.persistent } as const;
      this.ledger.request(create);
      await session.call(create);
    }
  }

  start(): void {
    this.isRunning = true;
    this.clients = Array.from({ length: CLIENTS }, () => this.runClient(this.random.fork()));
  }

  /** Leaves the sessions open. */
  async stop(): Promise<void> {
    this.isRunning = false;
    for (const session of this.sessions) session.disconnect();
    await Promise.all(this.clients);
  }

  private async runClient(random: SeededRandom): Promise<void> {
    const isRunning = (): boolean => this.isRunning;
    while (isRunning()) {
      const endpoints = this.endpoints();
      const timeoutMs = random.chance(0.15) ? SHORT_TIMEOUT_MS : LONG_TIMEOUT_MS + random.below(1000);
      const session = endpoints.length === 0 ? null : await Session.open(random.pick(endpoints), timeoutMs).catch(() => null);
      if (session === null) {
        await pause(RECONNECT_MS);
        continue;
      }
      this.timeouts.set(session.id, session.timeoutMs);
      this.sessions.add(session);
      for (let rounds = random.between(1, 10); rounds > 0 && session.isConnected && isRunning(); rounds -= 1) {
        await Promise.all(Array.from({ length: PIPELINE }, () => this.send(session, this.request(random))));
      }
      if (isRunning() && random.chance(0.7)) await session.send({ type: 'closeSession' });
      session.disconnect();
      this.sessions.delete(session);
    }
  }

  private async send(session: Session, request: ZooKeeperRequest): Promise<void> {
    const parts = request.type === 'multi' ? request.parts : [request];
    for (const part of parts) if ('flags' in part) this.ledger.request(part);
    const reply: Reply | null = await session.send(request);
    if (reply === null) return;
    this.replies += 1;
    if (reply.result === null) return;
    this.acknowledgedZxid = Math.max(this.acknowledgedZxid, reply.zxid);
    const results = reply.result.type === 'multi' ? reply.result.results : [reply.result];
    results.forEach((result, index) => {
      const part = parts[index];
      if (part !== undefined && 'flags' in part && 'path' in result) this.ledger.acknowledge(part, result.path, reply.zxid);
    });
  }

  private request(random: SeededRandom): ZooKeeperRequest {
    const roll = random.next();
    if (roll < 0.08) return { type: 'setAcl', path: this.path(random), acl: randomAcl(random), version: -1 };
    if (roll < 0.1) return { type: 'setData', path: random.pick(['/', this.root]), data: randomData(random), version: -1 };
    if (roll < 0.2) return { type: 'multi', parts: Array.from({ length: random.below(4) }, () => this.part(random, true)) };
    if (roll < 0.27) {
      const path = this.path(random);
      const child = this.create(random, `${path}/a`);
      const parent = { type: 'create', path, data: null, acl: randomAcl(random), flags: CreateFlag.persistent } as const;
      return { type: 'multi', parts: [...(random.chance(0.5) ? [{ type: 'delete', path, version: -1 } as const] : []), parent, child] };
    }
    return this.part(random, false);
  }

  private part(random: SeededRandom, isInMulti: boolean): ZooKeeperRequest {
    const path = this.path(random);
    const roll = random.next();
    if (roll < 0.4) return this.create(random, path, isInMulti);
    if (roll < 0.72) return { type: 'delete', path, version: -1 };
    if (roll < 0.85 && isInMulti) return { type: 'check', path, version: random.pick([-1, 0]) };
    return { type: 'setData', path, data: randomData(random), version: random.chance(0.1) ? 1 : -1 };
  }

  /** ZooKeeper 3.5 cannot apply create2 in a multi, and its clients never send that. */
  private create(random: SeededRandom, path: string, isInMulti = true): CreateRequest {
    const create = { path, data: randomData(random), acl: random.chance(0.6) ? OPEN_ACL : randomAcl(random) };
    const type = isInMulti || this.isLegacy || random.chance(0.5) ? 'create' : 'create2';
    // A sequential znode is never deleted by name, so it would keep its parent alive. Only the root gets persistent ones.
    const sequential = { ...create, path: `${this.root}/n-` };
    const roll = random.next() * (this.isLegacy ? 0.72 : 1);
    if (roll < 0.5) return { ...create, type, flags: CreateFlag.persistent };
    if (roll < 0.65) return { ...create, type, flags: CreateFlag.ephemeral };
    if (roll < 0.69) return { ...create, type, flags: CreateFlag.ephemeralSequential };
    if (roll < 0.72) return { ...sequential, type, flags: CreateFlag.persistentSequential };
    if (roll < 0.86) return { ...create, type: 'createContainer', flags: CreateFlag.container };
    const ttlMs = random.pick([30, 3_600_000 + random.below(1000), 2 ** 40 - 1]);
    if (roll < 0.88) return { ...sequential, type: 'createTtl', flags: CreateFlag.ttlSequential, ttlMs };
    return { ...create, type: 'createTtl', flags: CreateFlag.ttl, ttlMs };
  }

  private path(random: SeededRandom): string {
    return [this.root, ...Array.from({ length: random.pick([1, 2, 2, 3]) }, () => random.pick(this.names))].join('/');
  }
}

function randomData(random: SeededRandom): Uint8Array | null {
  if (random.chance(0.15)) return null;
  return random.bytes(random.chance(0.01) ? random.below(100_000) : random.pick([0, 1, 20, 200]));
}

/** Most of these ACLs are new, so a fuzzy snapshot often lacks one in its ACL table. */
function randomAcl(random: SeededRandom): readonly ZooKeeperAcl[] {
  const entries = [
    { rights: random.below(32), scheme: 'world', id: 'anyone' },
    { rights: random.between(1, 31), scheme: 'ip', id: `10.${random.below(256)}.0.0/16` },
    { rights: 31, scheme: 'digest', id: `user${random.below(100)}:cGFzc3dvcmRwYXNzd29yZHBhc3M=` },
  ];
  return [random.pick(entries), ...(random.chance(0.3) ? [{ rights: 31, scheme: 'auth', id: '' }] : [])];
}
