/**
 * Limits enforced by the state machine. They are constants because all replicas must reject the same log entries. Configurable limits are
 * not enforced by the state machine; they are checked before an entry is appended to the log.
 */

/** Maximum TTL in milliseconds, as in ZooKeeper. The minimum is 1. */
export const TTL_MS_MAX = 2 ** 40 - 1;
/** Maximum number of missing parents that one create may add. */
export const CREATED_PARENTS_MAX = 100;
/** Maximum number of znodes that the subtree deletions of one entry may remove in total. */
export const SUBTREE_DELETIONS_MAX = 10_000;
/**
 * Maximum total size of the read results in one multi. The limit exists because the results are stored until the client acknowledges them.
 */
export const MULTI_READ_BYTES_MAX = 1024 * 1024;
/**
 * A session's writes are rejected while its unacknowledged responses exceed this many bytes. The limit exists because a session, including
 * those responses, is stored as a single snapshot record, which must fit in one peer message.
 */
export const STORED_RESPONSE_BYTES_MAX = 8 * 1024 * 1024;
/**
 * A multi that contains reads is rejected while the unacknowledged responses of all sessions exceed this many bytes. Only such a multi can
 * have a response that is much larger than its request.
 */
export const ALL_STORED_RESPONSE_BYTES_MAX = 512 * 1024 * 1024;
/** Maximum size of a page of children or of a subtree. A page with a single znode may be larger. */
export const PAGE_BYTES_MAX = 512 * 1024;
/** Maximum number of znodes per page, even if the request asks for more. Encoding a full page takes a few milliseconds. */
export const PAGE_CHILDREN_MAX = 10_000;
/** Maximum number of znodes that one page passes over: because of a filter, or to find its position after the token's znode was deleted. */
export const PAGE_SEARCH_STEPS_MAX = 50_000;
/** Maximum size of a list result. Leaves room for the response and frame fields within the 3 MiB limit on client messages. */
export const LIST_BYTES_MAX = 3 * 1024 * 1024 - 1024;
/** A container that never had a child is deleted after this many milliseconds. By default, ZooKeeper never deletes such a container. */
export const UNUSED_CONTAINER_MS_MAX = 600_000;
