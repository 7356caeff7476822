/** The values of --allow. The CLI loads this file for its help, so it must import nothing. */

/** The topics of the blockers that the operator can override with --allow, because the data can still be imported. */
export const ALLOWABLE_TOPICS = [
  'skip-acl',
  'digest-algorithm',
  'ttl-emulation',
  'other-ensemble',
  'client-port',
  'removed-servers',
  'no-config',
  'jvm-properties',
  'invalid-values',
  'local-sessions',
  'auth-provider',
  'sasl-failures',
  'tls-revocation',
  'unchecked-replica',
  'await-migration',
  'zookeeper-port',
  'listen-host',
  'client-tls',
  'kerberos',
  'sasl-users',
  'superusers',
  'required-auth',
  'access-policy',
  'client-limits',
  'enforce-quota',
  'lost-sessions',
  'omitted-voters',
  'unfenced',
  'fenced',
] as const;

/** The same for the return to ZooKeeper. */
export const ALLOWABLE_BACK_TOPICS: readonly string[] = [
  ...['grove-sessions', 'access-policy', 'acl-schemes', 'ttl', 'data-size', 'sequence-floor', 'pause'],
  ...['omitted-voters', 'later-writes', 'lost-return', 'client-port', 'other-ensemble', 'fenced'],
];
