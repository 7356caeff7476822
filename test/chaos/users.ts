/** Digest credentials (`user:password`) that the workloads use. */
export const USERS = ['alice:secret', 'bob:secret'] as const;
