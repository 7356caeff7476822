import type { EngineApi } from '@grove/engine';
import { ErrorCode } from '@grove/wire';
import { refuse, whenPermitted, type Handler } from './unary-method';

/** Implements InitializeCluster. A call that fails leaves no permission behind, so no cluster appears later by surprise. */
export function initializeHandler(engine: EngineApi): Handler<'InitializeCluster'> {
  return ({ call, replicas }, reply, caller) => {
    if (engine.lineage !== null || engine.hasFoundCluster) return reply.send({ bootstrapped: false });
    whenPermitted(engine, { ...call, caller }, 'initializeCluster', reply, () => {
      const missing = engine.missingInitialMembers.map(({ id, peerAddress }) => `replica ${id} (${peerAddress})`).join(', ');
      if (engine.incarnation === '') return refuse(reply, { code: ErrorCode.CONNECTIONLOSS, message: 'this replica is still starting' });
      if (missing !== '') {
        const message = `a new cluster needs all of its members, but ${missing} has not connected; start it with the same --members, or read its log`;
        return refuse(reply, { code: ErrorCode.NEWCONFIGNOQUORUM, message });
      }
      const message = engine.initialize(undefined, replicas);
      if (message === null) reply.send({ bootstrapped: true });
      else refuse(reply, { code: ErrorCode.BADARGUMENTS, message });
    });
  };
}
