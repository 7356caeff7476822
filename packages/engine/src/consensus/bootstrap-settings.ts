/** The settings on which the initial members of a new cluster must agree. */
import { digestFingerprint, type ControlMessage } from '@grove/wire';
import type { EngineOptions } from '../options';

export type Probe = Extract<ControlMessage, { type: 'probe' }>;

export function bootstrapSettingsOf(options: EngineOptions): NonNullable<Probe['settings']> {
  const members = options.isPod === true ? [] : options.initialMembers.map(({ id, peerAddress }) => `${id}=${peerAddress}`);
  return {
    members: members.sort().join(),
    closed: options.startsClosed,
    superuserX509: options.superuserX509,
    superuserDigest: digestFingerprint(options.superuserDigest),
  };
}

/**
 * Names the first setting in which a peer differs from this replica, and the remedy. Returns null if they agree. The superuser is never
 * shown, because a replica that has none reports the difference to anybody.
 */
export function differenceFrom(options: EngineOptions, { replica: peer, settings }: Probe): string | null {
  const own = bootstrapSettingsOf(options);
  const both = `replicas ${options.replica} and ${peer}`;
  if (settings === null)
    return own.closed ? `replica ${peer} runs an older version, which could start the cluster without access control; upgrade it` : null;
  if (settings.members !== own.members)
    return `${both} have different --members: ${own.members} and ${settings.members}. Restart them with the same list; a replica that will be added later needs --join`;
  if (settings.closed !== own.closed) {
    const [closed, open] = own.closed ? [options.replica, peer] : [peer, options.replica];
    return `replica ${closed} has client TLS and would start a closed cluster, but replica ${open} lacks client TLS or has --form; restart them with the same settings`;
  }
  if (settings.superuserX509 !== own.superuserX509) return `${both} have different --superuser-x509; restart them with the same value`;
  if (settings.superuserDigest !== own.superuserDigest)
    return `${both} have different --superuser-digest; restart them with the same value`;
  return null;
}
