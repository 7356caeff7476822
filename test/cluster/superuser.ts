import { digestIdentity } from '@grove/typescript';

/**
 * The superuser for clusters with an access policy. The object holds the replica flag that configures the superuser, and the credential
 * with which a client authenticates as the superuser.
 */
export const superuser = {
  flags: { 'superuser-digest': digestIdentity('super', 'secret').id },
  auth: [{ scheme: 'digest', credential: 'super:secret' }],
  args: ['--auth', 'digest:super:secret'],
};
