const HOUR_MS = 3_600_000;

/** Replica flags with which no session expires during a test. An ephemeral znode then disappears only if its owner releases it. */
export const NO_SESSION_EXPIRY = {
  'session-timeout-min-ms': HOUR_MS,
  'session-timeout-default-ms': HOUR_MS,
  'session-timeout-max-ms': HOUR_MS,
} as const;
