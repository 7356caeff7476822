import { digestIdentity } from '@grove/client';

/** The superuser of clusters that have an access policy: the replicas' setting, and how to prove it. */
export const superuser = {
  flags: { 'superuser-digest': digestIdentity('super', 'secret').id },
  auth: [{ scheme: 'digest', credential: 'super:secret' }],
  args: ['--auth', 'digest:super:secret'],
};
