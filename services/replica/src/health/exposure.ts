/** Detects a replica that others can use without encryption or access control. */
import type { PolicyView } from '@grove/tree';
import { Right } from '@grove/wire';
import type { Configuration } from '../configuration/configuration';
import { isLoopback } from '../configuration/listen-host';

export interface Exposure {
  readonly name: 'no-tls' | 'no-access-control' | 'plaintext-allowed' | 'anonymous-allowed' | 'no-isolation';
  readonly problem: string;
  readonly remedy: string;
}

/** The settings that determine a replica's exposure. */
export interface ListenerSettings {
  readonly listenHost: string;
  readonly client: { readonly tls: object | null; readonly tlsRequire: boolean; readonly allowsPlaintext?: boolean };
  readonly zooKeeper?: { readonly allowsPlaintext: boolean };
  readonly peer: { readonly tls: object | null; readonly allowsPlaintext?: boolean };
}

/** Returns why the replica must not listen with these settings, or null if it may. A recovery opens no port, so it skips this check. */
export function listenRefusal({ listenHost, isInsecure, client, peer, engine }: Configuration): string | null {
  if (isInsecure || isLoopback(listenHost)) return null;
  const insecure = 'set --insecure (GROVE_INSECURE=true)';
  const plain = [...(client.tls === null ? ['client'] : []), ...(peer.tls === null ? ['peer'] : [])];
  if (plain.length > 0)
    return (
      `refusing to listen beyond loopback without ${plain.join(' and ')} TLS, because others on the network could read or change the data. ` +
      'Either create certificates with `grove tls init HOST…` and use the settings that it prints, ' +
      `or ${insecure}. An existing cluster without TLS needs --insecure until it has moved to TLS (docs/operations/tls.md)`
    );
  if (!engine.form) return null;
  return `--form would bootstrap a cluster that anyone on the network can change. Remove it, and run \`grove init\` for a new cluster, or ${insecure}`;
}

/** Reports an unfinished move to TLS. It applies on loopback too, because these settings are meant to be temporary. */
function plaintextAllowed({ client, zooKeeper, peer }: ListenerSettings): Exposure[] {
  const flags = Object.entries({ client, zookeeper: zooKeeper, peer })
    .filter(([, port]) => port?.allowsPlaintext === true)
    .map(([name]) => `--${name}-allow-plaintext`)
    .join(', ');
  if (flags === '') return [];
  const risk = peer.allowsPlaintext === true ? ', so anyone who can reach the peer port can act as a replica' : '';
  return [
    {
      name: 'plaintext-allowed',
      problem: `the replica accepts connections without TLS and without a certificate (${flags})${risk}`,
      remedy: `remove ${flags} once the metric grove_plaintext_connections stays at 0 on every replica (see docs/operations/tls.md)`,
    },
  ];
}

/** `policy` is null if the cluster has none, and undefined while that is unknown. */
export function exposuresOf(settings: ListenerSettings, policy: PolicyView | null | undefined): Exposure[] {
  const { listenHost, client, zooKeeper, peer } = settings;
  const requiresCertificate = client.tlsRequire && client.allowsPlaintext !== true && zooKeeper?.allowsPlaintext !== true;
  const exposures = plaintextAllowed(settings);
  // A policy shows the intent to restrict access, so it is evaluated on loopback too.
  if (policy) exposures.push(...policyGaps(policy, requiresCertificate));
  if (isLoopback(listenHost)) return exposures;
  const plain = [...(client.tls === null ? ['client'] : []), ...(peer.tls === null ? ['peer'] : [])];
  if (plain.length > 0) {
    const risk = peer.tls === null ? 'read its traffic and act as a replica' : 'read its traffic, including credentials';
    exposures.push({
      name: 'no-tls',
      problem: `the replica listens beyond loopback without ${plain.join(' or ')} TLS, so others on the network can ${risk}`,
      remedy: `enable TLS with the ${plain.map((side) => `--${side}-tls-*`).join(' and ')} settings (see docs/operations/tls.md; with Helm, tls.mode), or keep the cluster on a trusted network`,
    });
  }
  if (policy === null) {
    const callers = requiresCertificate ? 'every client with a certificate' : 'anonymous clients';
    exposures.push({
      name: requiresCertificate ? 'no-isolation' : 'no-access-control',
      problem: `the replica listens beyond loopback and lets ${callers} write; only znode ACLs protect the data`,
      remedy: 'create an access policy with `grove access init --open`, grant each client its paths, then run `grove access close`',
    });
  }
  return exposures;
}

/** Reports the widest gap only, because one command closes all of them. */
function policyGaps(policy: PolicyView, requiresCertificate: boolean): Exposure[] {
  const remedy = 'grant each client its paths (see `grove access show`), then run `grove access close`';
  const changing = Right.all & ~Right.read;
  const exposure = (name: Exposure['name'], problem: string, more = ''): Exposure[] => [{ name, problem, remedy: remedy + more }];
  if (policy.document.anonymous && !requiresCertificate) {
    const [writable, readable] = [policy.openPaths('anonymous', changing), policy.openPaths('anonymous', Right.read)];
    if (writable.length > 0)
      return exposure('no-access-control', `the access policy lets anonymous clients write under ${listed(writable)}`);
    const ability = readable.length > 0 ? `read ${listed(readable)}` : 'open sessions';
    return exposure('anonymous-allowed', `the access policy lets anonymous clients ${ability}`);
  }
  if (!policy.openPaths('authenticated', Right.all).includes('/')) return [];
  const verb = policy.openPaths('authenticated', changing).includes('/') ? 'write' : 'read';
  const more = '. If / is granted to another identity that all clients have, such as auth:, use `grove access revoke`';
  return exposure(
    'no-isolation',
    `the access policy lets every authenticated client ${verb} under /, including other teams' subtrees`,
    more,
  );
}

export function listed(paths: readonly string[]): string {
  return paths.length <= 3 ? paths.join(', ') : `${paths.slice(0, 3).join(', ')} and ${paths.length - 3} more`;
}
