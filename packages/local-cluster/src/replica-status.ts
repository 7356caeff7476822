import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { host } from './addresses';

/**
 * Returns the Raft term of the replica at this HTTP port if that replica is the leader. Returns 0 if the replica is not the leader or does
 * not respond.
 */
export function leadingTerm(port: number): Promise<number> {
  return new Promise((resolve) => {
    const request = get({ host, port, path: '/status', agent: false, timeout: 1_000 }, (response) => {
      // The status request fails until the replica has loaded its data. Treat such a replica as not being the leader.
      if (response.statusCode !== 200) response.resume().on('end', () => resolve(0));
      else
        text(response).then(
          (body) => resolve(termOf(body)),
          () => resolve(0),
        );
    });
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve(0));
  });
}

function termOf(status: string): number {
  const { role, term } = JSON.parse(status) as { readonly role: string; readonly term: number };
  return role === 'leader' ? term : 0;
}
