/**
 * Below feature level 6, the error messages of failed writes are hashed into the state checksum, so all replicas must produce the same
 * bytes. Levels 4 and 5 use the current wording. Below level 4, the cluster may include replicas that run version 0.1.0, so every replica
 * must use that version's wording.
 *
 * Each entry pairs a fragment of a current message with the corresponding text in version 0.1.0.
 */
const RELEASED_WORDING: readonly (readonly [current: string | RegExp, released: string])[] = [
  [
    'the ACL of the access policy znode can be set only when the znode is created',
    'the list of the access policy is set when it is created',
  ],
  [
    'ACL permissions must be a sum of 1 (read), 2 (write), 4 (create), 8 (delete) and 16 (admin)',
    'rights must be a sum of 1, 2, 4, 8 and 16',
  ],
  ['an ACL entry has no identity', 'an entry names nobody'],
  ['an ACL with the auth scheme requires an authenticated caller', 'auth without an identity'],
  ['the identity has an unknown scheme, or an ID that is invalid for its scheme', 'unknown scheme, or an id that is not of its form'],
  ['the multi requires too many access rule checks; split it into smaller requests', 'too many parts on paths with many rules below them'],
  ['the request contains data but also sets no_data', 'data is given and no data is asked for'],
  ['a read inside a multi cannot set a watch or use pagination', 'a read within another operation has no watch and no pages'],
  ['getChildren inside a multi returns only names; do not set with_data or with_stat', 'a read within another operation gives names alone'],
  ['the multi contains too many operations', 'too many parts'],
  [
    'each quota limit must be -1 (unlimited) or at least 0, and at least one limit must be set',
    'a limit is -1, 0 or more, and one is not -1',
  ],
  ['a quota cannot be set on /zookeeper or its descendants', 'no quota is on /zookeeper'],
  ['cannot remove the quota: its zookeeper_limits znode has children', 'something is below the limits'],
  ['quotas cannot be nested: an ancestor or descendant already has a quota', 'a quota stands above or below'],
  ['a zookeeper_limits znode cannot be created implicitly as a parent', 'limits of a quota are no parents to be made on the way'],
  ['the access policy znode cannot be created implicitly as a parent', 'the access policy is not made as a parent'],
  ['the access policy znode must be persistent and not sequential', 'the access policy is a persistent znode'],
  ['deleting the access policy requires its expected version', 'the access policy is deleted only with its version'],
  ['cannot create the znode: one of its ancestors is ephemeral', 'an ephemeral znode is in the way'],
  ['the TTL must be from 1 to', 'a time to live is 1 to'],
  ['only a TTL znode can have a TTL', 'a time to live is for TTL znodes'],
  ['a container znode cannot be sequential', 'a container is not sequential'],
  ['znodes would be deleted, but the limit per request is', 'znodes are to be deleted, of at most'],
  [
    'the write was applied, but its response contains data that the caller may no longer read',
    'it was done, but its answer holds what the caller may no longer read',
  ],
  [/a request ID must be (\d+) bytes long/, 'a request id has $1 bytes'],
  ['cannot have members with the world, auth or ip scheme', 'takes no members of world, auth or ip'],
  ['a role cannot be a member of another role', 'a role cannot be a member'],
  ['a name must consist of 1 to 128 letters, digits and the characters _ . @ / -', 'a name has 1 to 128 letters, digits and _ . @ / -'],
  ['the policy is not valid UTF-8 JSON', 'the policy is no JSON in UTF-8'],
  [/a policy can have at most (\d+) rules/, 'at most $1'],
  [/expected (\d+ hexadecimal digits)/, '$1 are wanted'],
  ['expected a password hash created by `grove access user add`', 'a hash is wanted, as `grove access user add` makes it'],
  ['a rule must have allow or deny', 'allow or deny is wanted'],
  ['expected SCHEME:ID, without spaces around the ID', 'SCHEME:ID is wanted, without spaces around the id'],
  [/expected an object with only these fields: (.+)/, 'an object with no other fields than $1 is wanted'],
  ['expected an array', 'a list is wanted'],
  [/expected (true or false|a path of .+|one of .+)/, '$1 is wanted'],
];

/** Converts an error message to the wording of version 0.1.0. */
export function releasedWording(message: string): string {
  for (const [current, released] of RELEASED_WORDING) {
    const replaced = message.replace(current, released);
    if (replaced !== message) return replaced;
  }
  return message;
}
