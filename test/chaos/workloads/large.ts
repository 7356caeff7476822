import { pause } from '../../cluster/until';
import { padded } from '../checker/text';
import { plain, type Workload } from '../workload';

const PATH = '/large/value';
/** The last size is the default limit. */
const SIZES = [70_000, 300_000, 1024 * 1024 - 1];
const PAUSE_MS_MAX = 8_000;

/** Occasional large writes, which span many packets and replication messages. Runs only in rounds that draw large writes. */
export const large: Workload = {
  name: 'large',
  root: '/large',
  setUp: async (user) => {
    await user.call({ type: 'create', path: PATH, data: '', ...plain });
  },
  step: async (user, random) => {
    if (random.chance(0.7)) await user.call({ type: 'setData', path: PATH, data: padded(user.data(), random.pick(SIZES)), version: null });
    else await user.call({ type: 'getData', path: PATH, watch: false }, { linearizable: true });
    await pause(random.between(0, PAUSE_MS_MAX));
  },
};
