import { ErrorCode, type ImportBatch } from '@grove/wire';
import { abortedWriteError } from './aborted-write';
import { RESPONSE_MS, type MembershipOptions } from './admin-call';
import { credentialsWithin } from './credential-deadline';
import { parseEndpoints, type Endpoints } from './endpoints';
import { withFailover } from './failover';
import { ReplicaPool } from './replica-pool';
import { GroveError } from './session';
import { pinnedCluster } from './session/cluster-mismatch-error';
import { callUnary } from './stub-calls';
import { stubOf } from './stubs';
import { channelCredentials } from './tls';

/** Options for {@link StateImporter}. `timeoutMs` applies to each batch, and defaults to 30,000. */
export interface StateImporterOptions extends MembershipOptions {
  /** The time limit for one attempt before the next replica is tried, in milliseconds. Default: 5,000. */
  readonly attemptTimeoutMs?: number;
  /** Called after an attempt has failed for a reason that concerns only its replica. */
  readonly onRetry?: (endpoint: string, error: GroveError) => void;
}

const TIMEOUT_MS = 30_000;

/**
 * Sends the batches of a migration from ZooKeeper to `MaintenanceService.ImportState`. It keeps its connection, and stays with the replica
 * that answered last, so an unresponsive replica delays only one batch. Only `grove migrate` uses it; it is not part of the public API.
 */
export class StateImporter {
  private readonly pool: ReplicaPool;
  private readonly closing = new AbortController();

  constructor(
    endpoints: Endpoints,
    private readonly options: StateImporterOptions = {},
  ) {
    this.pool = new ReplicaPool(parseEndpoints(endpoints), channelCredentials(options));
  }

  /**
   * Sends one batch, and returns its zxid once it is committed. Retries across the endpoints, because the cluster ignores a repeated batch.
   * Send the next batch only after this call has resolved.
   * @throws {@link GroveError} The cluster's refusal, or OUTCOMEUNKNOWN after a timeout or an abort if an attempt may have been applied.
   */
  async send(batch: ImportBatch): Promise<number> {
    const { pool } = this;
    const { attemptTimeoutMs = RESPONSE_MS, timeoutMs = TIMEOUT_MS, onRetry, auth, signal, clusterId } = this.options;
    const untilMs = Date.now() + timeoutMs;
    const request = { fields: batch, call: { credentials: await credentialsWithin(auth, timeoutMs, signal) } };
    signal?.throwIfAborted();
    const attempt = (endpoint: string): Promise<{ readonly zxid: number }> => {
      this.closing.signal.throwIfAborted();
      const replica = { endpoint, signal, cluster: pinnedCluster(clusterId), lostAs: ErrorCode.OUTCOMEUNKNOWN };
      const deadlineMs = Math.min(untilMs, Date.now() + attemptTimeoutMs);
      return callUnary({ ...replica, channel: pool.channelTo(endpoint) }, stubOf('ImportState'), request, deadlineMs);
    };
    const onFailure = (endpoint: string, error: GroveError): void => {
      // This error ends the failover.
      this.closing.signal.throwIfAborted();
      pool.onFailure(endpoint);
      onRetry?.(endpoint, error);
    };
    try {
      const retryMs = untilMs - Date.now();
      return (await withFailover(attempt, { endpoints: pool.endpoints, retryMs, signal, change: 'idempotent', onFailure })).zxid;
    } catch (error) {
      throw signal?.aborted === true && error === signal.reason ? abortedWriteError('', signal) : error;
    }
  }

  /** Closes the connection. A call in progress is not retried. */
  close(): void {
    this.closing.abort(new GroveError(ErrorCode.OUTCOMEUNKNOWN, '', 'the importer was closed before the batch was confirmed'));
    this.pool.close();
  }
}
