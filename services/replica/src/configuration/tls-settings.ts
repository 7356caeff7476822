import { subjectMistake } from '@grove/access-policy/certificate-subject';
import { ConfigurationError } from './configuration-error';
import { mustHave } from './constraints';
import type { SettingValues } from './settings';
import { readTls, type Tls } from './tls';
import { validateAuthorities } from './tls-mistakes';

/** Reads the TLS files of both listeners, and checks the settings that depend on them. Null means plaintext. */
export function tlsSettings(values: SettingValues): { readonly client: Tls | null; readonly peer: Tls | null } {
  const read = (name: 'client-tls' | 'peer-tls'): Tls | null =>
    readTls(name, { cert: values[`${name}-cert`], key: values[`${name}-key`], ca: values[`${name}-ca`] });
  const client = read('client-tls');
  mustHave(values, 'client-tls-require', 'client-tls-ca');
  mustHave(values, 'superuser-x509', 'client-tls-ca');
  const mistake = values['superuser-x509'] === '' ? null : subjectMistake(values['superuser-x509']);
  if (mistake !== null) throw new ConfigurationError(`--superuser-x509 ${mistake}.`);
  const peer = read('peer-tls');
  if (peer !== null && peer.ca === null)
    throw new ConfigurationError('--peer-tls-cert requires --peer-tls-ca, because replicas authenticate each other.');
  validateAuthorities(client?.ca ?? null, peer?.ca ?? null);
  // These settings let plaintext and TLS connections coexist. Without a certificate they would silently have no effect.
  mustHave(values, 'client-allow-plaintext', 'client-tls-cert');
  mustHave(values, 'zookeeper-allow-plaintext', 'zookeeper', 'client-tls-cert');
  mustHave(values, 'zookeeper-tls-port', 'zookeeper', 'client-tls-cert');
  mustHave(values, 'peer-allow-plaintext', 'peer-tls-cert');
  return { client, peer };
}
