import { clientPortsOf, type ClientPorts } from '../config/client-ports';
import { formatAddress, isLoopback, isWildcard } from '../config/member-address';
import type { Assessment } from './assessment';
import type { ServerSettings } from './server-settings';

export interface ServerLocation {
  /** The value of the server's own `server.N` setting. */
  readonly memberAddress?: string | undefined;
  /** True if other members of the ensemble are on other hosts. */
  readonly hasRemotePeers?: boolean;
}

/** Maps the client ports, their addresses and the TLS settings. */
export function assessPorts(settings: ServerSettings, { memberAddress, hasRemotePeers }: ServerLocation, result: Assessment): void {
  const valueOf = (key: string): string | undefined => (key.endsWith('Address') ? settings.text(key) : settings.integer(key)?.toString());
  const { plain, secure } = servedPorts(clientPortsOf(valueOf, memberAddress), result);
  const main = plain ?? secure;
  if (main !== null) result.set('--zookeeper-port', main.port, plain === null ? 'secureClientPort' : 'clientPort');
  if (main !== null && isLoopback(main.host) && hasRemotePeers === true)
    result.blockLive(
      'listen-host',
      `ZooKeeper accepts clients only on ${main.host}, but --listen-host also applies to the port for other replicas, so Grove's ZooKeeper port would be public. Block port ${main.port} with a firewall`,
    );
  else if (main !== null && !isWildcard(main.host))
    result.set('--listen-host', main.host, "the address of ZooKeeper's client port; it applies to all ports of the replica");
  const superuser = settings.text('X509AuthenticationProvider.superUser');
  if (settings.isOn('client.portUnification') || secure !== null) {
    if (plain !== null) result.set('--zookeeper-allow-plaintext', null, 'clientPort accepts plaintext');
    if (plain !== null && secure !== null && plain.port !== secure.port)
      result.set('--zookeeper-tls-port', secure.port, 'secureClientPort');
    assessClientTls(settings, superuser, result);
  }
  assessPeerTls(settings, result);
}

/** A replica has one address for all ports. The plaintext port is omitted if it would become more public than it is. */
function servedPorts({ plain, secure }: ClientPorts, result: Assessment): ClientPorts {
  if (plain === null || secure === null || plain.host === secure.host || [plain, secure].every(({ host }) => isWildcard(host)))
    return { plain, secure };
  const cause = "Grove's ports share one address";
  if (isWildcard(plain.host)) {
    result.find(
      'warning',
      'listen-host',
      `${cause}, so the TLS port, ${formatAddress(secure)}, will be on all interfaces, like the plaintext port`,
    );
    return { plain, secure };
  }
  result.blockLive(
    'listen-host',
    `${cause}, so the settings omit the plaintext port, ${formatAddress(plain)}. Move its clients to the TLS port`,
  );
  return { plain: null, secure };
}

function assessClientTls(settings: ServerSettings, superuser: string | undefined, result: Assessment): void {
  result.requireInput('--client-tls-cert', 'FILE', 'the certificate in ssl.keyStore, as PEM');
  result.requireInput('--client-tls-key', 'FILE', 'the key in ssl.keyStore, as unencrypted PEM');
  const clientAuth = (settings.text('ssl.clientAuth') || 'need').toLowerCase();
  if (clientAuth !== 'none') result.requireInput('--client-tls-ca', 'FILE', 'ssl.trustStore, as PEM');
  if (clientAuth === 'need') result.set('--client-tls-require', null, 'ssl.clientAuth');
  if (clientAuth !== 'none' && superuser) result.set('--superuser-x509', superuser, 'X509AuthenticationProvider.superUser');
  result.find(
    'warning',
    'tls',
    "Grove reads PEM files instead of Java key stores, and does not use ZooKeeper's cipher or protocol settings. The certificate also applies to the gRPC port, so `grove` needs --tls-ca; see docs/operations/tls.md",
  );
  if (clientAuth !== 'none' && (settings.isOn('ssl.crl') || settings.isOn('ssl.ocsp')))
    result.blockLive(
      'tls-revocation',
      'ZooKeeper refuses revoked client certificates (ssl.crl, ssl.ocsp), and Grove does not check for revocation. Make sure that no revoked certificate is still valid for --client-tls-ca',
    );
}

function assessPeerTls(settings: ServerSettings, result: Assessment): void {
  const isPeerUnified = settings.isOn('portUnification');
  if (!settings.isOn('sslQuorum')) return;
  result.requireInput('--peer-tls-cert', 'FILE', 'sslQuorum: the certificate in ssl.quorum.keyStore, as PEM');
  result.requireInput('--peer-tls-key', 'FILE', 'the key in ssl.quorum.keyStore, as unencrypted PEM');
  result.requireInput('--peer-tls-ca', 'FILE', 'ssl.quorum.trustStore, as PEM');
  if (isPeerUnified) result.set('--peer-allow-plaintext', null, 'portUnification');
}
