import { checkWriter } from './check-writer';

test.each(['', '12', 'digest:ann', 'digest:ann:x', 'ip:10.0.0.1', 'ip:::1', 'x509:CN=a/b', 'user:bob', 'spiffe://a/b'])(
  'the writer %j is accepted',
  (writer) => expect(() => checkWriter(writer)).not.toThrow(),
);

test.each([
  ['ann', 'must be a session ID'],
  ['0', 'must be a session ID'],
  ['digets:ann', 'unknown scheme'],
  ['ip:localhost', 'malformed ID'],
  ['user:', 'malformed ID'],
  ['ip:127.0.0.0/8', 'address range'],
  ['role:admin', 'a role'],
  ['world:anyone', 'world:anyone'],
])('the writer %j is rejected, because it can match nothing', (writer, cause) => expect(() => checkWriter(writer)).toThrow(cause));
