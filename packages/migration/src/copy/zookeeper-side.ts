import { ErrorCode, Right, errorName, type Acl, type Identity, type NodeKind } from '@grove/typescript';
import { AddWatchMode, CreateFlag, EventType, type ZooKeeperAcl, type ZooKeeperRequest, type ZooKeeperStat } from '@grove/zookeeper-wire';
import { absolutePath, counterOf, isReserved, relativePath, temporaryChildren } from '@grove/subtree';
import { POLICY_PATH } from '@grove/access-policy';
import { OperatorError } from '../operator-error';
import type { ZooKeeperAddress, ZooKeeperSecurity } from '../zookeeper-client/access';
import { authenticate } from '../zookeeper-client/authenticate';
import { ConnectionLost, UntrustedServer, ZooKeeperConnection, type ZooKeeperReply } from '../zookeeper-client/connection';
import { ReadDeniedError, SessionLostError, type CopySide, type OpenSide, type WriteOutcome, type Znode } from './side';

const OPEN_TIMEOUT_MS = 5_000;
const PAUSE_MS = 200;
const NO_DATA = new Uint8Array(0);
const OPEN_ACL: readonly ZooKeeperAcl[] = [{ rights: 31, scheme: 'world', id: 'anyone' }];

export interface ZooKeeperOptions {
  readonly address: ZooKeeperAddress;
  readonly security: ZooKeeperSecurity;
  /** The identities that the credentials in `security` are known to give. */
  readonly identities: readonly Identity[];
  /** Time after which the command fails if no ZooKeeper server is usable. */
  readonly giveUpAfterMs: number;
  readonly onShortfall: (problem: string) => void;
}

/** Returns a function that opens a ZooKeeper session. Each attempt uses the next server in the list. */
export function zooKeeperSides(options: ZooKeeperOptions): OpenSide {
  const { servers, path } = options.address;
  const { tls, prefix } = options.security;
  let next = 0;
  let lastZxidSeen = 0;
  let hasWatches = true;
  let hasTtl = true;
  return async () => {
    const failures = new Map<string, ConnectionLost>();
    for (const endAtMs = performance.now() + options.giveUpAfterMs; ;) {
      const server = servers[next++ % servers.length];
      if (server === undefined) throw new OperatorError('no ZooKeeper server was specified');
      try {
        const connection = await ZooKeeperConnection.open({
          ...server,
          tls,
          openTimeoutMs: Math.min(OPEN_TIMEOUT_MS, options.giveUpAfterMs),
          lastZxidSeen,
        });
        await authenticate(connection, server.host, options.security, options.giveUpAfterMs);
        return new ZooKeeperSide(connection, path, options, {
          get hasWatches() {
            return hasWatches;
          },
          noWatches: () => (hasWatches = false),
          get hasTtl() {
            return hasTtl;
          },
          noTtl: () => (hasTtl = false),
          seen: (zxid) => (lastZxidSeen = Math.max(lastZxidSeen, zxid)),
        });
      } catch (error) {
        if (!(error instanceof ConnectionLost)) throw error;
        failures.set(`${server.host}:${server.port}`, error);
        const causes = [...failures.values()].map(({ message }) => message).join('; ');
        if (servers.every(({ host, port }) => failures.get(`${host}:${port}`) instanceof UntrustedServer)) {
          throw new OperatorError(
            `${causes}. Pass the CA with ${prefix}-tls-ca, or the name in the certificate with ${prefix}-tls-server-name`,
          );
        }
        if (performance.now() > endAtMs) {
          throw new OperatorError(
            `could not connect to ZooKeeper within ${options.giveUpAfterMs / 1000} s (${causes}). ` +
              `Check that ZooKeeper is running and that the ${prefix}-tls options suit its port, or increase --timeout. ` +
              'Run the command again to resume',
          );
        }
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
    }
  };
}

/** Server capabilities and the last seen zxid, kept across sessions. */
interface EnsembleState {
  readonly hasWatches: boolean;
  noWatches(): void;
  readonly hasTtl: boolean;
  noTtl(): void;
  seen(zxid: number): void;
}

class ZooKeeperSide implements CopySide {
  readonly name = 'ZooKeeper';
  readonly authOption: string;
  readonly location: string;
  private onLost: (lost: SessionLostError) => void = () => undefined;

  constructor(
    private readonly connection: ZooKeeperConnection,
    readonly root: string,
    private readonly options: ZooKeeperOptions,
    private readonly servers: EnsembleState,
  ) {
    const hosts = options.address.servers.map(({ host, port }) => `${host}:${port}`);
    this.authOption = `${options.security.prefix}-auth`;
    this.location = `zookeeper://${hosts.sort().join(',')}${root}`;
    connection.onLost = (error) => this.onLost(new SessionLostError(error.message));
  }

  identities(): Promise<readonly Identity[]> {
    return Promise.resolve(this.options.identities);
  }

  /** The server may be Grove's ZooKeeper port. It cannot say what its policy hides, so any policy that the caller may not read counts. */
  async isRestricted(scope?: 'reads'): Promise<boolean> {
    return scope === 'reads' && (await this.send({ type: 'getData', path: POLICY_PATH, watch: false })).error === ErrorCode.NOAUTH;
  }

  async addDigest(credential: string): Promise<void> {
    const { error } = await this.send({ type: 'auth', scheme: 'digest', proof: Buffer.from(credential) });
    if (error !== 0) throw this.failure('addAuth', error, this.root);
  }

  async read(path: string): Promise<Znode | null> {
    const absolute = absolutePath(this.root, path);
    const [data, acl] = await Promise.all([
      this.send({ type: 'getData', path: absolute, watch: false }),
      this.send({ type: 'getAcl', path: absolute }),
    ]);
    if (data.error === ErrorCode.NONODE || acl.error === ErrorCode.NONODE) return null;
    if (data.result?.type !== 'getData') throw this.failure('getData', data.error, absolute);
    if (acl.result?.type !== 'getAcl') throw this.failure('getAcl', acl.error, absolute);
    // Read again if the ACL was replaced between the two reads, because it might expose the older data.
    if (acl.result.stat.czxid !== data.result.stat.czxid || acl.result.stat.aversion !== data.result.stat.aversion) return this.read(path);
    let children: readonly string[] = [];
    if (data.result.stat.numChildren > 0) {
      const list = await this.send({ type: 'getChildren', path: absolute, watch: false });
      if (list.error === ErrorCode.NONODE) return null;
      if (list.result?.type !== 'getChildren') throw this.failure('getChildren', list.error, absolute);
      children = list.result.children.filter((name) => !this.isReserved(`${path}/${name}`));
    }
    return {
      ...kindOf(data.result.stat),
      data: data.result.data,
      // Mask the permissions, because ZooKeeper also stores bits that do not correspond to any permission.
      acl: acl.result.acl.map(({ rights, scheme, id }) => ({ rights: rights & Right.all, identity: { scheme, id } })),
      count: counterOf(data.result.stat),
      fingerprint: `${data.result.stat.czxid} ${data.result.stat.mzxid} ${acl.result.stat.aversion}`,
      children,
    };
  }

  async create(path: string, znode: Znode): Promise<WriteOutcome> {
    const absolute = absolutePath(this.root, path);
    const create = { path: absolute, data: znode.data, acl: aclOf(znode.acl) };
    if (znode.kind === 'ttl' && this.servers.hasTtl) {
      const { error } = await this.send({ type: 'createTtl', ...create, flags: CreateFlag.ttl, ttlMs: znode.ttlMs });
      if (error !== ErrorCode.UNIMPLEMENTED) return this.outcome('create', error, absolute);
      this.servers.noTtl();
      this.options.onShortfall(
        'TTL znodes became persistent znodes, because this ZooKeeper server has them disabled (extendedTypesEnabled)',
      );
    }
    const isContainer = znode.kind === 'container';
    const { error } = await this.send(
      isContainer ? { type: 'createContainer', ...create, flags: CreateFlag.container } : { type: 'create', ...create, flags: 0 },
    );
    return this.outcome('create', error, absolute);
  }

  async setData(path: string, data: Uint8Array | null): Promise<WriteOutcome> {
    const absolute = absolutePath(this.root, path);
    const { error, result } = await this.send({ type: 'setData', path: absolute, data, version: -1 });
    const isEphemeral = result !== null && 'stat' in result && kindOf(result.stat).kind === 'ephemeral';
    return isEphemeral ? 'exists' : this.outcome('setData', error, absolute);
  }

  setAcl(path: string, acl: readonly Acl[]): Promise<WriteOutcome> {
    return this.write({ type: 'setAcl', path: absolutePath(this.root, path), acl: aclOf(acl), version: -1 });
  }

  delete(path: string): Promise<WriteOutcome> {
    return this.write({ type: 'delete', path: absolutePath(this.root, path), version: -1 });
  }

  async count(path: string): Promise<number | null> {
    const absolute = absolutePath(this.root, path);
    const { error, result } = await this.send({ type: 'exists', path: absolute, watch: false });
    if (error === ErrorCode.NONODE) return null;
    if (result?.type !== 'exists') throw this.failure('exists', error, absolute);
    return kindOf(result.stat).kind === 'ephemeral' ? null : counterOf(result.stat);
  }

  async raise(path: string, by: number): Promise<number | 'missing' | 'refused'> {
    const absolute = absolutePath(this.root, path);
    const children = temporaryChildren(absolute, by);
    const parts = children.flatMap((child): ZooKeeperRequest[] => [
      { type: 'create', path: child, data: NO_DATA, acl: OPEN_ACL, flags: 0 },
      { type: 'delete', path: child, version: -1 },
    ]);
    const { error, result } = await this.send({ type: 'multi', parts });
    // In a failed multi, operations before the failing one report 0, and operations after it report RUNTIMEINCONSISTENCY.
    const codes = result?.type === 'multi' ? result.results.map((part) => ('error' in part ? part.error : 0)) : [];
    const code = error !== 0 ? error : (codes.find((each) => each !== 0 && each !== ErrorCode.RUNTIMEINCONSISTENCY) ?? 0);
    if (code === 0) return children.length;
    if (code === ErrorCode.NONODE) return 'missing';
    if (code === ErrorCode.NOAUTH) return 'refused';
    throw this.failure('multi', code, absolute);
  }

  async makeParents(): Promise<boolean> {
    const results: WriteOutcome[] = [];
    for (let end = this.root.indexOf('/', 1); end > 0; end = this.root.indexOf('/', end + 1)) {
      results.push(await this.write({ type: 'create', path: this.root.slice(0, end), data: NO_DATA, acl: OPEN_ACL, flags: 0 }));
    }
    return !results.includes('denied');
  }

  async watch(onChange: (path: string) => void, onLost: (lost: SessionLostError) => void): Promise<boolean> {
    this.onLost = onLost;
    if (!this.servers.hasWatches) return false;
    this.connection.onEvent = ({ type, path: absolute }) => {
      if (type === EventType.childrenChanged) return;
      const path = relativePath(this.root, absolute);
      if (path !== null && !this.isReserved(path)) onChange(path);
    };
    const { error } = await this.send({ type: 'addWatch', path: this.root, mode: AddWatchMode.persistentRecursive });
    if (error === ErrorCode.UNIMPLEMENTED) {
      // The server does not support addWatch, and closes the session when it receives that request. Record that watches are unsupported, so
      // that the next session does not try to set one.
      this.servers.noWatches();
      throw new SessionLostError(`${this.connection.server} is older than ZooKeeper 3.6 and does not support recursive watches`);
    }
    if (error !== 0) throw this.failure('addWatch', error, this.root);
    return true;
  }

  async sync(): Promise<string> {
    const { error, zxid } = await this.send({ type: 'sync', path: this.root });
    if (error !== 0) throw this.failure('sync', error, this.root);
    return `0x${zxid.toString(16)}`;
  }

  isReserved(path: string): boolean {
    return isReserved(absolutePath(this.root, path));
  }

  async close(): Promise<void> {
    this.onLost = () => undefined;
    await this.connection.close();
  }

  private async write(request: ZooKeeperRequest & { readonly path: string }): Promise<WriteOutcome> {
    return this.outcome(request.type, (await this.send(request)).error, request.path);
  }

  private async send(request: ZooKeeperRequest): Promise<ZooKeeperReply> {
    try {
      const reply = await this.connection.request(request);
      this.servers.seen(reply.zxid);
      return reply;
    } catch (error) {
      throw error instanceof ConnectionLost ? new SessionLostError(error.message) : error;
    }
  }

  private outcome(operation: string, error: number, path: string): WriteOutcome {
    if (error === 0) return 'done';
    if (error === ErrorCode.NOAUTH) return 'denied';
    if (error === ErrorCode.NONODE) return 'missing';
    if (error === ErrorCode.NODEEXISTS) return 'exists';
    if (error === ErrorCode.NOTEMPTY) return 'hasChildren';
    throw this.failure(operation, error, path);
  }

  private failure(operation: string, error: number, path: string): Error {
    if (error === ErrorCode.CONNECTIONLOSS || error === ErrorCode.SESSIONEXPIRED)
      return new SessionLostError(`ZooKeeper ended the session`);
    const { prefix } = this.options.security;
    const hints: Readonly<Record<number, string>> = {
      [ErrorCode.NOAUTH]: ` (permission denied; authenticate as a superuser or as an identity in the ACL, with ${this.authOption} digest:USER:PASSWORD, ${prefix}-sasl or ${prefix}-tls-cert)`,
      [ErrorCode.SESSIONCLOSEDREQUIRESASLAUTH]: ` (the server requires authentication; use ${prefix}-sasl)`,
      [ErrorCode.INVALIDACL]: ' (the ACL uses a scheme that this server does not support; use --acl to replace all ACLs)',
      [ErrorCode.NOCHILDRENFOREPHEMERALS]: ' (the parent is ephemeral in ZooKeeper)',
    };
    const message = `ZooKeeper, ${operation} of ${path}: ${errorName(error)}${hints[error] ?? ''}`;
    return error === ErrorCode.NOAUTH && operation.startsWith('get') ? new ReadDeniedError(message) : new OperatorError(message);
  }
}

function aclOf(list: readonly Acl[]): ZooKeeperAcl[] {
  return list.map(({ rights, identity: { scheme, id } }) => ({ rights, scheme, id }));
}

/**
 * Special values of `ephemeralOwner` that mark container and TTL znodes, from ZooKeeper's EphemeralType. ZooKeeper 3.8 hides these values
 * and reports owner 0. If another server does report them, the znodes must not be mistaken for ephemeral znodes.
 */
const CONTAINER = 1n << 63n;
const EXTENDED_MASK = 0xffn << 56n;
/**
 * The `ephemeralOwner` prefix that marks a TTL znode. The top byte (`EXTENDED_MASK`) marks an extended feature, and the next two bytes hold
 * the feature number. TTL is feature 0, so this prefix equals `EXTENDED_MASK`.
 */
const TTL = EXTENDED_MASK;
const FEATURE_MASK = 0xffffffn << 40n;
const TTL_MASK = (1n << 40n) - 1n;

export function kindOf({ ephemeralOwner }: Pick<ZooKeeperStat, 'ephemeralOwner'>): { readonly kind: NodeKind; readonly ttlMs: number } {
  const owner = BigInt.asUintN(64, BigInt(ephemeralOwner));
  if (owner === 0n) return { kind: 'persistent', ttlMs: 0 };
  if (owner === CONTAINER) return { kind: 'container', ttlMs: 0 };
  if ((owner & FEATURE_MASK) === TTL) return { kind: 'ttl', ttlMs: Number(owner & TTL_MASK) };
  return { kind: 'ephemeral', ttlMs: 0 };
}
