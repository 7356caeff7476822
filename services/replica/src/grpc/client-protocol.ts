/** Fully qualified names of the client-facing services. */
export const clientServices = [
  'grove.v1.CoordinationService',
  'grove.v1.MaintenanceService',
  'grove.v1.RecipeService',
  'grove.v1.DiagnosticsService',
  'grove.v1.HistoryService',
] as const;

/** Methods with a streaming response. All other methods are unary. */
export const streamingMethods: ReadonlySet<string> = new Set([
  '/grove.v1.CoordinationService/Session',
  '/grove.v1.CoordinationService/Watch',
  '/grove.v1.MaintenanceService/SaveSnapshot',
  '/grove.v1.RecipeService/FollowHolders',
  '/grove.v1.HistoryService/ListChanges',
  '/grove.v1.HistoryService/ReadAt',
  '/grove.v1.HistoryService/Diff',
  '/grove.v1.HistoryService/Restore',
]);

/** Methods that stream in both directions. */
export const bidirectionalMethods: ReadonlySet<string> = new Set(['/grove.v1.CoordinationService/Session']);

/** Returns a method's request path (see "Path" in the gRPC over HTTP/2 specification). */
export function methodPath(service: string, method: string): string {
  return `/${service}/${method}`;
}
