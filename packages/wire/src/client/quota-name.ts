/** The name under which a quota appears in the metrics. It cannot be a path, because the metrics need no credentials. */
export const QUOTA_NAME = /^\w[\w.-]{0,63}$/;

/** Returns the znode whose data is the name of the quota on `path`. It is the parent of the limits, so it is removed with them. */
export function quotaNamePath(path: string): string {
  return `/zookeeper/quota${path === '/' ? '' : path}`;
}
