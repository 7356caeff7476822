import { createHash, randomBytes, scrypt } from 'node:crypto';
import { ErrorCode, encodeUtf8 } from '@grove/wire';
import {
  PASSWORD_COST,
  POLICY_ACL,
  POLICY_PATH,
  SASL_REALM,
  decodePolicy,
  encodePolicy,
  type AccessPolicy,
  type AccessUser,
} from '@grove/access-policy';
import { policyMistakes } from '@grove/access-policy/policy-mistakes';
import type { GroveClient } from './client';
import { GroveError } from './session';

/** Administration of the access policy: users, roles and rules. */

const PASSWORD_BYTES_MAX = 512;

function requireRoot({ chroot }: GroveClient): void {
  if (chroot !== '/')
    throw new GroveError(ErrorCode.BADARGUMENTS, '', `the access policy is outside the chroot ${chroot}; use a client without a chroot`);
}

/** Replicas reject the same mistakes from feature level 8, but their message cannot quote the rule. */
function encodeChecked(policy: AccessPolicy, before?: AccessPolicy): Uint8Array {
  const data = encodePolicy(policy);
  const valid = decodePolicy(data);
  const [mistake] = typeof valid === 'string' ? [] : policyMistakes(valid, before);
  if (mistake !== undefined) throw new GroveError(ErrorCode.BADARGUMENTS, POLICY_PATH, mistake.message);
  return data;
}

/**
 * Creates the cluster's access policy. Requires a superuser.
 * @throws {@link GroveError} NODEEXISTS if a policy exists, BADARGUMENTS if it is invalid or has a rule that cannot work, or NOAUTH.
 */
export async function createPolicy(client: GroveClient, policy: AccessPolicy): Promise<void> {
  requireRoot(client);
  await client.create(POLICY_PATH, encodeChecked(policy), { acl: POLICY_ACL });
}

/**
 * Returns the access policy and its version, using a linearizable read.
 * @throws {@link GroveError} NONODE if there is no policy, or NOAUTH.
 */
export async function readPolicy(client: GroveClient): Promise<{ readonly policy: AccessPolicy; readonly version: number }> {
  requireRoot(client);
  const [{ data, stat }, { acl, stat: ofList }] = await Promise.all([
    client.unordered.getData(POLICY_PATH, { consistency: 'linearizable' }),
    client.unordered.getAcl(POLICY_PATH),
  ]);
  const [{ rights, identity } = { rights: 0, identity: null }] = acl;
  const hasPolicyAcl = POLICY_ACL.every(
    (mark) => mark.rights === rights && mark.identity.scheme === identity?.scheme && mark.identity.id === identity.id,
  );
  if (acl.length !== 1 || !hasPolicyAcl || ofList.czxid !== stat.czxid)
    throw new GroveError(ErrorCode.NONODE, POLICY_PATH, 'this znode is not an access policy');
  const policy = decodePolicy(data);
  if (typeof policy === 'string') throw new GroveError(ErrorCode.MARSHALLINGERROR, POLICY_PATH, policy);
  return { policy, version: stat.version };
}

/**
 * Updates the access policy atomically. After a concurrent update, `change` is called again with the new policy, so it must have no side
 * effects.
 * @throws {@link GroveError} BADARGUMENTS if the new policy is invalid or adds a rule that cannot work, NONODE if there is no policy, or
 * NOAUTH.
 */
export async function changePolicy(client: GroveClient, change: (policy: AccessPolicy) => AccessPolicy): Promise<void> {
  for (;;) {
    const { policy, version } = await readPolicy(client);
    try {
      await client.setData(POLICY_PATH, encodeChecked(change(structuredClone(policy)), policy), { version });
      return;
    } catch (error) {
      if (!(error instanceof GroveError) || error.code !== ErrorCode.BADVERSION) throw error;
    }
  }
}

/**
 * Builds a user entry for an access policy, hashing the password locally with scrypt. With `sasl` (default: false), it also includes the
 * much weaker hash that DIGEST-MD5 requires.
 * @throws {@link GroveError} BADARGUMENTS if the password is empty, longer than 512 bytes or, with `sasl`, not printable ASCII.
 */
export async function newUser(name: string, password: string, { sasl = false } = {}): Promise<AccessUser> {
  if (password === '' || encodeUtf8(password).length > PASSWORD_BYTES_MAX) {
    throw new GroveError(ErrorCode.BADARGUMENTS, '', `the password must be 1 to ${PASSWORD_BYTES_MAX} bytes long`);
  }
  if (sasl && !/^[ -~]+$/.test(password)) {
    throw new GroveError(
      ErrorCode.BADARGUMENTS,
      '',
      'a SASL password must be printable ASCII, because clients encode other characters inconsistently',
    );
  }
  const { ln, p } = PASSWORD_COST;
  const salt = randomBytes(16);
  const hash = await new Promise<Buffer>((resolve, reject) => {
    scrypt(password, salt, 32, { N: 2 ** ln, r: 8, p, maxmem: 2 ** (ln + 11) }, (error, key) =>
      error === null ? resolve(key) : reject(error),
    );
  });
  return {
    name,
    id: randomBytes(8).toString('hex'),
    password: [`$scrypt$ln=${ln},r=8,p=${p}`, ...[salt, hash].map((bytes) => bytes.toBase64({ omitPadding: true }))].join('$'),
    ...(sasl && { sasl: createHash('md5').update(`${name}:${SASL_REALM}:${password}`).digest('hex') }),
  };
}
