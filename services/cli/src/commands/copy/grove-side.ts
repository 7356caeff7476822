import { ErrorCode, GroveError, connect, type Acl, type GroveClient, type Identity } from '@grove/typescript';
import { SessionLostError, readDeniedError, type CopySide, type OpenSide, type WriteOutcome, type Znode } from '@grove/migration/copy/side';
import { absolutePath, counterOf, relativePath, raisingParts } from '@grove/subtree';
import { withWholeTree } from '../../client/session';
import { digestIdentitiesOf } from '../../client/subtree-cluster';
import { fullPath, isReservedIn } from '../../client/chroot';
import { clientOptions, type Context } from '../../client/context';
import { isRestrictedByPolicy, mayHideZnodes } from '../../client/policy-restriction';
import { CliError, hasCode } from '../../errors/cli-error';
import { retryThrottled } from '../../client/retry-throttled';

const NO_DATA = new Uint8Array(0);

/** Returns a function that opens a Grove session for use as the source or target of a copy. */
export function groveSides(context: Context, root: string): OpenSide {
  /** The cluster of the previous session. A replacement session must not open in another cluster. */
  let clusterId: string | null = null;
  let previous: GroveClient | null = null;
  return async () => {
    const client = await connect({
      ...clientOptions(context),
      shuffleEndpoints: false,
      connectTimeoutMs: context.timeoutMs,
      giveUpAfterMs: context.timeoutMs,
      ...(clusterId !== null && { clusterId, skipOtherClusters: true }),
    });
    clusterId = client.clusterId;
    // A write of the previous session must not take effect after the comparison.
    if (previous !== null) await client.supersede(previous);
    previous = client;
    await client.sync();
    return new GroveSide(context, client.unordered, root);
  };
}

/** The source or target of a copy, backed by a Grove client. This object owns the client and closes it. */
export class GroveSide implements CopySide {
  readonly name = 'Grove';
  readonly authOption = '--auth';
  readonly location: string;
  private onLost: (lost: SessionLostError) => void = () => undefined;
  private readonly stopListening: () => void;

  constructor(
    private readonly context: Context,
    private readonly client: GroveClient,
    readonly root: string,
  ) {
    this.location = `grove://${client.clusterId ?? ''}${fullPath(context, root)}`;
    this.stopListening = client.onState((state) => {
      if (state === 'EXPIRED' || state === 'CLOSED') this.onLost(new SessionLostError(`the Grove session is ${state.toLowerCase()}`));
    });
  }

  async identities(): Promise<readonly Identity[]> {
    try {
      return [...(await retryThrottled(() => this.client.whoAmI(), this.client)), ...digestIdentitiesOf(this.context.auth)];
    } catch (error) {
      throw lostOr(error);
    }
  }

  async isRestricted(scope?: 'reads'): Promise<boolean> {
    try {
      if (scope === 'reads') return await mayHideZnodes(this.context, this.client, this.root);
      return await withWholeTree(this.context, this.client, isRestrictedByPolicy);
    } catch (error) {
      throw lostOr(error);
    }
  }

  async addDigest(credential: string): Promise<void> {
    await this.write(() => this.client.addAuth('digest', credential));
  }

  async read(path: string): Promise<Znode | null> {
    const absolute = absolutePath(this.root, path);
    try {
      const [{ data, noData, stat }, { acl, stat: aclStat }] = await Promise.all([
        retryThrottled(() => this.client.getData(absolute), this.client),
        retryThrottled(() => this.client.getAcl(absolute), this.client),
      ]);
      // Read again if the ACL was replaced between the two reads, because it might expose the older data.
      if (aclStat.czxid !== stat.czxid || aclStat.aversion !== stat.aversion) return await this.read(path);
      const children = stat.numChildren === 0 ? [] : await retryThrottled(() => this.childrenOf(path), this.client);
      if (stat.kind === 'unknown') throw new CliError(`${absolute} has a znode kind that this version does not support`);
      const mark = `${stat.czxid} ${stat.mzxid} ${aclStat.aversion}`;
      // Copy the data, because the client returns a slice of a network frame, and keeping that slice would keep the whole frame in memory.
      return {
        kind: stat.kind,
        ttlMs: stat.ttlMs,
        data: noData === true ? null : new Uint8Array(data),
        acl,
        fingerprint: mark,
        count: counterOf(stat),
        children,
      };
    } catch (error) {
      if (error instanceof GroveError && error.code === ErrorCode.NONODE) return null;
      throw hasCode(error, ErrorCode.NOAUTH) ? readDeniedError(this, path) : lostOr(error);
    }
  }

  create(path: string, znode: Znode): Promise<WriteOutcome> {
    const { kind, acl } = znode;
    return this.write(() =>
      this.client.create(absolutePath(this.root, path), znode.data, {
        acl,
        ...(kind === 'container' && { container: true }),
        ...(kind === 'ttl' && { ttlMs: znode.ttlMs }),
      }),
    );
  }

  async setData(path: string, data: Uint8Array | null): Promise<WriteOutcome> {
    let isEphemeral = false;
    const outcome = await this.write(async () => {
      isEphemeral = (await this.client.setData(absolutePath(this.root, path), data)).stat.kind === 'ephemeral';
    });
    return isEphemeral ? 'exists' : outcome;
  }

  setAcl(path: string, acl: readonly Acl[]): Promise<WriteOutcome> {
    return this.write(() => this.client.setAcl(absolutePath(this.root, path), acl));
  }

  delete(path: string): Promise<WriteOutcome> {
    return this.write(() => this.client.delete(absolutePath(this.root, path)));
  }

  async count(path: string): Promise<number | null> {
    try {
      const stat = await retryThrottled(() => this.client.exists(absolutePath(this.root, path)), this.client);
      return stat === null || stat.kind === 'ephemeral' ? null : counterOf(stat);
    } catch (error) {
      throw lostOr(error);
    }
  }

  async raise(path: string, by: number): Promise<number | 'missing' | 'refused'> {
    const parts = raisingParts(absolutePath(this.root, path), by);
    try {
      await retryThrottled(() => this.client.multi(parts), this.client);
      return parts.length / 2;
    } catch (error) {
      if (error instanceof GroveError && error.code === ErrorCode.NONODE) return 'missing';
      if (error instanceof GroveError && error.code === ErrorCode.NOAUTH) return 'refused';
      throw lostOr(error);
    }
  }

  async advance(path: string, next: number): Promise<boolean> {
    try {
      await retryThrottled(() => this.client.advanceSequence(absolutePath(this.root, path), next), this.client);
      return true;
    } catch (error) {
      if (hasCode(error, ErrorCode.NOAUTH, ErrorCode.NONODE)) return false;
      throw lostOr(error);
    }
  }

  async makeParents(): Promise<boolean> {
    const root = fullPath(this.context, this.root);
    const results: WriteOutcome[] = [];
    await withWholeTree(this.context, this.client, async (client) => {
      for (let end = root.indexOf('/', 1); end > 0; end = root.indexOf('/', end + 1)) {
        results.push(await this.write(() => client.create(root.slice(0, end), NO_DATA)));
      }
    }).catch((error: unknown) => {
      throw lostOr(error);
    });
    return !results.includes('denied');
  }

  async watch(onChange: (path: string) => void, onLost: (lost: SessionLostError) => void): Promise<boolean> {
    this.onLost = onLost;
    try {
      await this.client.addWatch(
        this.root,
        ({ path: absolute }) => {
          const path = relativePath(this.root, absolute);
          if (path !== null && !this.isReserved(path)) onChange(path);
        },
        {
          recursive: true,
          types: ['created', 'deleted', 'dataChanged'],
          onLost: (error) => this.onLost(new SessionLostError(error.message)),
        },
      );
      return true;
    } catch (error) {
      throw lostOr(error);
    }
  }

  async sync(): Promise<string> {
    try {
      return String((await retryThrottled(() => this.client.sync(), this.client)).zxid);
    } catch (error) {
      throw lostOr(error);
    }
  }

  isReserved(path: string): boolean {
    return isReservedIn(this.context, absolutePath(this.root, path));
  }

  async close(): Promise<void> {
    this.onLost = () => undefined;
    this.stopListening();
    await this.client.close(2_000);
  }

  private async childrenOf(path: string): Promise<string[]> {
    const children: string[] = [];
    for await (const { name } of this.client.children(absolutePath(this.root, path))) {
      if (!this.isReserved(`${path}/${name}`)) children.push(name);
    }
    return children;
  }

  private async write(work: () => Promise<unknown>): Promise<WriteOutcome> {
    try {
      await retryThrottled(work, this.client);
      return 'done';
    } catch (error) {
      const outcome = error instanceof GroveError ? outcomes.get(error.code) : undefined;
      if (outcome !== undefined) return outcome;
      throw lostOr(error);
    }
  }
}

const outcomes: ReadonlyMap<number, WriteOutcome> = new Map([
  [ErrorCode.NOAUTH, 'denied'],
  [ErrorCode.NONODE, 'missing'],
  [ErrorCode.NODEEXISTS, 'exists'],
  [ErrorCode.NOTEMPTY, 'hasChildren'],
]);

const losses: readonly number[] = [ErrorCode.CONNECTIONLOSS, ErrorCode.SESSIONEXPIRED, ErrorCode.OUTCOMEUNKNOWN];

function lostOr(error: unknown): unknown {
  return error instanceof GroveError && losses.includes(error.code) ? new SessionLostError(`Grove: ${error.message}`) : error;
}
