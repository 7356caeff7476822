import type { JaasSection } from '../source/jaas-file';
import type { Assessment } from './assessment';
import type { DataSurvey } from './data-survey';
import type { ServerSettings } from './server-settings';

const BUILT_IN_PROVIDER = /^org\.apache\.zookeeper\.server\.auth\.(SASL|X509|IP|Digest)AuthenticationProvider$/;

/** Maps the superuser, and reports the settings that change what an ACL means. */
export function assessAcls(settings: ServerSettings, survey: DataSurvey, result: Assessment): void {
  const algorithm = settings.text('DigestAuthenticationProvider.digestAlg') ?? 'SHA1';
  const isSha1 = /^SHA-?1?$/i.test(algorithm);
  if (!isSha1)
    result.find(
      survey.aclSchemes.has('digest') ? 'blocker' : 'warning',
      'digest-algorithm',
      `ZooKeeper hashes digest passwords with ${algorithm}, and Grove with SHA-1, so digest ACLs with such hashes match no client. Add entries with SHA-1 hashes to the ACLs`,
    );
  const superDigest = settings.text('DigestAuthenticationProvider.superDigest') ?? '';
  const hasDigest = settings.isOn('DigestAuthenticationProvider.enabled', true);
  if (hasDigest && isSha1 && /^[^:]+:[A-Za-z0-9+/]{27}=$/.test(superDigest)) result.set('--superuser-digest', superDigest, 'superDigest');
  else result.requireInput('--superuser-digest', 'USER:HASH', 'the migration requires a superuser; --superuser-x509 works too');
  if (settings.text('skipACL') === 'yes')
    result.find(
      survey.aclSchemes.size > 0 ? 'blocker' : 'warning',
      'skip-acl',
      'ZooKeeper ignores ACLs (skipACL), and Grove always enforces them, so clients may get NOAUTH. Check that the ACLs admit every client',
    );
  if (!hasDigest) result.find('warning', 'authentication', 'ZooKeeper has digest authentication disabled, and Grove always accepts it');
  for (const [key, provider] of settings.matching(/^authProvider\./))
    if (!BUILT_IN_PROVIDER.test(provider))
      result.blockLive(
        'auth-provider',
        `Grove cannot load ${provider} (${key}), so clients that use its scheme get AUTHFAILED. Make sure that no client uses it`,
      );
  if (settings.isOn('allowSaslFailedClients'))
    result.blockLive(
      'sasl-failures',
      "ZooKeeper keeps a client whose SASL login fails (allowSaslFailedClients), and Grove disconnects it. Make sure that ZooKeeper's log shows no such client",
    );
  // `grove migrate run` checks that the cluster is closed.
  if (['sessionRequireClientSASLAuth', 'enforce.auth.enabled'].filter((key) => settings.isOn(key)).length > 0)
    result.find(
      'warning',
      'authentication',
      'ZooKeeper requires clients to authenticate. Grove does so only with an access policy; set one before the switch (docs/operations/kerberos.md#require-authentication)',
    );
  if (settings.isOn('quorum.auth.enableSasl'))
    result.find(
      'warning',
      'authentication',
      'Replicas authenticate each other with TLS instead of SASL (quorum.auth); set --peer-tls-cert',
    );
}

export function assessSasl(settings: ServerSettings, jaas: JaasSection | undefined, survey: DataSurvey, result: Assessment): void {
  const rules = settings.text('security.auth_to_local');
  const superusers = settings.matching(/^superUser(\.|$)/).map(([, name]) => name);
  const hasJaas = settings.text('java.security.auth.login.config') !== undefined;
  const hasProvider = settings.matching(/^authProvider\./).some(([, provider]) => provider.includes('SASL'));
  const suggestsKerberos = settings.matching(/^kerberos\./).length > 0 || rules !== undefined || survey.hasKerberosNames;
  const usesKerberos = jaas === undefined ? suggestsKerberos : jaas.mechanism === 'kerberos';
  if (usesKerberos) {
    result.requireInput('--kerberos-keytab', 'FILE', 'keyTab in the Server section of the JAAS file');
    if (jaas?.mechanism === 'kerberos' && jaas.principal?.startsWith('zookeeper/') === false)
      result.set('--kerberos-principal', jaas.principal, 'principal in the Server section of the JAAS file');
    if (settings.text('kerberos.removeHostFromPrincipal') === 'true')
      result.set('--kerberos-remove-host', null, 'kerberos.removeHostFromPrincipal');
    if (settings.text('kerberos.removeRealmFromPrincipal') === 'true')
      result.set('--kerberos-remove-realm', null, 'kerberos.removeRealmFromPrincipal');
    if (rules) result.set('--kerberos-auth-to-local', rules, 'security.auth_to_local');
    if (superusers.length > 0) result.set('--kerberos-superusers', superusers.join(','), 'superUser');
  }
  if (usesKerberos || hasJaas || hasProvider || superusers.length > 0 || survey.aclSchemes.has('sasl'))
    result.find(
      'warning',
      'sasl',
      'SASL is configured in a JAAS file, which is not converted. For Kerberos, set --kerberos-keytab (docs/operations/kerberos.md). For DIGEST-MD5, add the users to an access policy before the switch (docs/guides/migrating-from-zookeeper.md#sasl)',
    );
}
