import { defaultSessionOptions } from './session-options';

/** The time limits of the failover rules (docs/reference/failover-rules.md), in milliseconds. */
export interface LivenessLimits {
  /** How long a replica may send nothing after a ping. */
  readonly silenceMs: number;
  /** True if the application has chosen `silenceMs`, for example to outlast pauses. It is then never shortened. */
  readonly isSilenceFixed: boolean;
  /** The interval between pings while the session is in use. A ping that is unanswered for this long is late. */
  readonly activeIntervalMs: number;
  /**
   * The interval between pings otherwise: a sixth of the session timeout rather than a third. The confirmation in a pong is already up to
   * one interval old, and it ages by another interval before the next pong arrives. A session that may hold a lock pings every tenth of
   * the timeout, because it renews at every endpoint once its confirmation is a third of the timeout old.
   */
  readonly idleIntervalMs: number;
  /** How long a replica may take to get a ping confirmed. It reports to the leader every 100 ms. */
  readonly confirmationMs: number;
}

export function livenessLimits(silenceMsMax: number, sessionTimeoutMs: number, isHolder: boolean): LivenessLimits {
  const silenceMs = Math.min(silenceMsMax, sessionTimeoutMs / 3);
  const idleIntervalMs = sessionTimeoutMs / (isHolder ? 10 : 6);
  return {
    silenceMs,
    isSilenceFixed: silenceMsMax !== defaultSessionOptions.silenceMsMax,
    activeIntervalMs: Math.min(silenceMs / 3, idleIntervalMs),
    idleIntervalMs,
    confirmationMs: Math.min(1_000, Math.max(250, sessionTimeoutMs / 10)),
  };
}
