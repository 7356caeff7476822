import { parseJaasSection } from './jaas-file';

const KERBEROS = 'com.sun.security.auth.module.Krb5LoginModule required';
const DIGEST = 'org.apache.zookeeper.server.auth.DigestLoginModule required';

test.each([
  [
    `QuorumServer { ${DIGEST} user_peer="x"; };\r\nServer {\r\n${KERBEROS} // principal="old"\r\nkeyTab="/etc//a" principal = "zk/a@R"; };`,
    { mechanism: 'kerberos', principal: 'zk/a@R' },
  ],
  [`Server { ${KERBEROS} principal="zk/\${host}"; };`, { mechanism: 'kerberos', principal: null }],
  [`\ufeffServer{${DIGEST} user_ann="}\\"" /* user_old="x" */ user_bob-1=secret;};`, { mechanism: 'digest-md5', users: ['ann', 'bob-1'] }],
  [`Client { ${DIGEST} username="Server" password="x"; };`, { mechanism: 'none' }],
  [`Server { ${DIGEST} user_ann="x`, null],
])('%#: reads the Server section of a JAAS file', (text, expected) => {
  expect(parseJaasSection(text, 'Server')).toEqual(expected);
});
