import { servicePrincipals } from './service-principals';

test.each([
  ['zookeeper/a@R zookeeper/b@R hbase/a@R HTTP/a@R', '', 'zookeeper/a@R zookeeper/b@R', false],
  ['zk/a@R host/a@R HTTP/a@R', '', 'zk/a@R', false],
  ['account@R', '', 'account@R', false],
  ['host/a@R', '', 'host/a@R', false],
  ['zk/a@R hbase/a@R', '', 'zk/a@R hbase/a@R', true],
  ['zookeeper/a@R zk/a@R hbase/a@R', 'zk/a zookeeper/a@R', 'zk/a@R zookeeper/a@R', false],
])('of the keytab [%s] with the setting [%s], tickets are accepted for [%s]', (keytab, setting, accepted, isAmbiguous) => {
  const configured = setting === '' ? [] : setting.split(' ');
  expect(servicePrincipals(keytab.split(' '), configured, 'R')).toMatchObject({ principals: accepted.split(' '), isAmbiguous });
});
