import { ErrorCode, GroveError, saveSnapshot } from '@grove/typescript';
import { SnapshotLoader, type ImportView, type Tree } from '@grove/tree';
import type { Context } from '../context';
import { OperatorError } from '../../operator-error';
import { megabytes } from '../wording';

/** The limits are 0 because they apply only to writes. */
const TREE_OPTIONS = { maxDataBytes: 0, maxMultiParts: 0, historyMaxBytes: 16 * 1024 * 1024 };

export interface ClusterState {
  readonly tree: Tree;
  readonly imports: ImportView;
  readonly zxid: number;
  readonly znodes: number;
}

/** Loads a snapshot that includes every write that the cluster has acknowledged. Tries the endpoints in order. */
export async function downloadState(context: Context, signal: AbortSignal): Promise<ClusterState> {
  const { terminal, auth, connection } = context;
  const failures: string[] = [];
  let isRefused = false;
  for (const endpoint of context.endpoints) {
    try {
      terminal.progress(`waiting for a snapshot from ${endpoint} …`);
      const { header, chunks } = await saveSnapshot(endpoint, { auth, signal, ...connection });
      const progress = terminal.startProgress("reading the cluster's state:", { total: header.bytes, amount: megabytes });
      const loader = new SnapshotLoader(TREE_OPTIONS);
      for await (const chunk of chunks) {
        loader.add(chunk);
        progress.advance(chunk.length);
      }
      const tree = loader.finish(header.zxid, header.digest);
      progress.end();
      return { tree, imports: tree.imports, zxid: header.zxid, znodes: header.znodes };
    } catch (error) {
      if (!(error instanceof GroveError)) throw error;
      isRefused ||= error.code === ErrorCode.NOAUTH;
      failures.push(`${endpoint}: ${error.message}`);
    }
  }
  throw new OperatorError(
    isRefused
      ? "NOAUTH: a migration requires a superuser; pass the certificate of the replicas' --superuser-x509 (--tls-cert), or the credential of their --superuser-digest (GROVE_AUTH=digest:USER:PASSWORD)"
      : `cannot read the cluster's state (${failures.join('; ')})`,
  );
}
