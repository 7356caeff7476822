import { createHash } from 'node:crypto';
import { Right, type Acl, type Identity } from '@grove/wire';

/** Common identities and ACLs. */

/** The identity `world:anyone`, which matches every caller. */
export const anyone: Identity = { scheme: 'world', id: 'anyone' };

/** An ACL placeholder that the server replaces with the caller's authenticated identities. */
export const caller: Identity = { scheme: 'auth', id: '' };

/** Returns the `digest` identity of a user. As in ZooKeeper, its ID is the user name and the base64-encoded SHA-1 of `user:password`. */
export function digestIdentity(user: string, password: string): Identity {
  const hash = createHash('sha1').update(`${user}:${password}`, 'utf8').digest('base64');
  return { scheme: 'digest', id: `${user}:${hash}` };
}

/** An ACL that grants all permissions to everyone. This is the default ACL. */
export const openAcl: readonly Acl[] = [{ rights: Right.all, identity: anyone }];

/** An ACL that grants everyone READ permission and nothing else. */
export const readOnlyAcl: readonly Acl[] = [{ rights: Right.read, identity: anyone }];

/** An ACL that grants all permissions to the caller and none to anyone else. */
export const ownAcl: readonly Acl[] = [{ rights: Right.all, identity: caller }];
