import { connect } from 'node:net';
import type { Address } from '../config/member-address';
import type { PortState } from './source-server';

/** Short, because the switch also probes members whose host may be down. A probe that times out is repeated if its result is needed. */
const PROBE_TIMEOUT_MS = 500;

/** Only an explicit refusal, from every address of the host, shows that nothing listens. */
export function probePort({ host, port }: Address): Promise<PortState> {
  const socket = connect({ host, port, autoSelectFamily: true });
  let timer: NodeJS.Timeout | undefined;
  return new Promise<PortState>((resolve) => {
    // setImmediate lets a result that arrived while the event loop was busy take precedence.
    timer = setTimeout(() => setImmediate(resolve, { state: 'unknown', reason: 'no response' }), PROBE_TIMEOUT_MS);
    socket.once('connect', () => resolve({ state: 'open' }));
    socket.on('error', (error) => {
      const attempts = (error instanceof AggregateError ? error.errors : [error]) as NodeJS.ErrnoException[];
      // These two codes mean that this host does not have the address family.
      const codes = attempts.map(({ code }) => code).filter((code) => code !== 'EADDRNOTAVAIL' && code !== 'EAFNOSUPPORT');
      const isRefused = codes.length > 0 && codes.every((code) => code === 'ECONNREFUSED');
      resolve(isRefused ? { state: 'refused' } : { state: 'unknown', reason: attempts.map(({ code }) => code).join(', ') });
    });
  }).finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}
