import { digestIdentity } from '@grove/client';

/** The superuser for clusters with an access policy: the replica flag that configures it, and the credential that authenticates as it. */
export const superuser = {
  flags: { 'superuser-digest': digestIdentity('super', 'secret').id },
  auth: [{ scheme: 'digest', credential: 'super:secret' }],
  args: ['--auth', 'digest:super:secret'],
};
