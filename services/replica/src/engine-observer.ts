import type { EngineObserver, SlowRequest } from '@grove/engine';
import type { Metrics } from './telemetry';
import { byOperationField, rpcNameOf } from '@grove/wire';
import { countsOf, UNKNOWN_OPERATION, type OperationCounts, type RequestProtocol } from './telemetry/request-counts';

function countsByField(protocol: RequestProtocol): readonly OperationCounts[] {
  return byOperationField(({ type }) => countsOf(protocol, rpcNameOf(type)), countsOf(protocol, UNKNOWN_OPERATION));
}

/** Returns an observer that records the engine's measurements as metrics and passes slow requests to `onSlow`. */
export function engineObserver(metrics: Metrics, onSlow: (request: SlowRequest) => void): EngineObserver {
  const [ofSessions, ofZooKeeper] = [countsByField('session'), countsByField('zookeeper')];
  return {
    sessionStarted: (protocol, code) => countsOf(protocol ?? 'session', 'Session').add(code),
    sessionRequestEnded: (protocol, field, code) => {
      const counts = protocol === undefined ? ofSessions : ofZooKeeper;
      (counts[field] ?? counts[0])?.add(code);
    },
    sessionReadsAnswered: (count, sampleMs) => metrics.readLatencySeconds.observeMany(sampleMs / 1_000, count),
    reads: (count) => metrics.readsTotal.inc(count),
    writesReceived: (count) => metrics.writesReceivedTotal.inc(count),
    writesAnswered: (count, oldestMs) => {
      metrics.writesTotal.inc(count);
      metrics.writeLatencySeconds.observeMany(oldestMs / 1_000, count);
    },
    proposed: (entries, bytes) => {
      metrics.proposalsTotal.inc();
      metrics.proposedEntriesTotal.inc(entries);
      metrics.proposedBytesTotal.inc(bytes);
    },
    applied: (entries, durationMs) => {
      metrics.appliedEntriesTotal.inc(entries);
      metrics.applySeconds.observeMany(durationMs / 1_000, 1);
    },
    fsync: (durationMs, bytes) => {
      metrics.fsyncSeconds.observeMany(durationMs / 1_000, 1);
      metrics.logWrittenBytesTotal.inc(bytes);
    },
    leaderChanged: (isTransfer) => {
      metrics.leaderChangesTotal.inc();
      if (isTransfer) metrics.leaderTransfersTotal.inc();
    },
    snapshot: (durationMs, bytes) => {
      metrics.snapshotsTotal.inc();
      metrics.snapshotSeconds.observeMany(durationMs / 1_000, 1);
      metrics.snapshotBytes.set(bytes);
    },
    watchEvents: (count) => metrics.watchEventsTotal.inc(count),
    sessionsExpired: (count) => metrics.sessionsExpiredTotal.inc(count),
    identitiesLimited: (delayed, rejected) => {
      metrics.identityDelayedTotal.inc(delayed);
      metrics.identityRejectedTotal.inc(rejected);
    },
    digestDiffered: () => metrics.digestDifferencesTotal.inc(),
    slowRequest: (request) => {
      metrics.slowRequestsTotal.inc(1 + request.suppressedCount);
      onSlow(request);
    },
  };
}
