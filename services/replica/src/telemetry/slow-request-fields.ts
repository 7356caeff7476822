import type { SlowRequest } from '@grove/engine';

/** Returns the log fields for a slow request, with one field per phase, in whole milliseconds. */
export function slowRequestFields(request: SlowRequest): Record<string, string | number> {
  const { operation, path, sessionId, address, ms, parts, diskMs, suppressedCount } = request;
  return {
    operation,
    path,
    session: sessionId,
    client: address,
    ms: Math.round(ms),
    ...Object.fromEntries(parts.map((part) => [`${part.name}Ms`, Math.round(part.ms)])),
    ...(diskMs !== null && { diskMs: Math.round(diskMs) }),
    ...(suppressedCount > 0 && { untold: suppressedCount }),
  };
}
