/** What `npm start` loads (deploy/local/start.mjs). */
import type { ClusterSecurity } from '@grove/local-cluster';

export { startAtTerminal } from '@grove/local-cluster';

export const prepareSecurity = async (directory: string): Promise<ClusterSecurity> =>
  (await import('./tls/secure-start.ts')).prepareSecurity(directory);
