import { digestFingerprint } from '@grove/wire';
import type { Configuration } from '../configuration/configuration';

/** Returns the settings that `grove migrate run` compares with ZooKeeper's. None of the values is a secret. */
export function reportedSettings(configuration: Configuration, kerberosPrincipals: readonly string[]): Record<string, string> {
  const { engine, client, zooKeeper, kerberos } = configuration;
  const values = {
    'listen-host': configuration.listenHost,
    zookeeper: zooKeeper.isOn,
    'zookeeper-port': zooKeeper.isOn && String(zooKeeper.port),
    'zookeeper-tls-port': zooKeeper.tlsPort?.toString(),
    'zookeeper-await-migration': zooKeeper.awaitsMigration,
    'zookeeper-allow-plaintext': zooKeeper.allowsPlaintext,
    'zookeeper-address-connections-max': zooKeeper.addressConnectionsMax,
    'zookeeper-quota-warn-only': zooKeeper.quotaWarnsOnly,
    'zookeeper-reconfig': zooKeeper.isReconfigOn,
    'client-connections-max': client.connectionsMax,
    'client-tls-cert': client.tls !== null,
    'client-tls-ca': (client.tls?.ca ?? null) !== null,
    'client-tls-require': client.tlsRequire,
    'data-max-bytes': engine.maxDataBytes,
    'session-timeout-min-ms': engine.sessionTimeoutMsMin,
    'session-timeout-max-ms': engine.sessionTimeoutMsMax,
    'superuser-digest': digestFingerprint(engine.superuserDigest),
    'superuser-x509': engine.superuserX509,
    'kerberos-keytab': kerberos !== null,
    'kerberos-principal': kerberosPrincipals.join(','),
    'kerberos-auth-to-local': kerberos?.rulesText,
    'kerberos-remove-host': kerberos?.removesHost,
    'kerberos-remove-realm': kerberos?.removesRealm,
    'kerberos-superusers': [...(kerberos?.superusers ?? [])].join(','),
  };
  return Object.fromEntries(Object.entries(values).flatMap(([flag, value]) => (value ? [[flag, String(value)]] : [])));
}
