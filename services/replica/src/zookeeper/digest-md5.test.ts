import { createHash } from 'node:crypto';
import { DigestMd5 } from './digest-md5';

/** The values of the example in RFC 2831, section 4. */
const exchange = (nonce = 'OA6MG9tEQGm2hh') => new DigestMd5('elwood.innosoft.com', 'imap/elwood.innosoft.com', nonce);
const RESPONSE = 'username="chris",nonce="OA6MG9tEQGm2hh",cnonce="OA6MHXh6VqTrRk",response=d388dad90d4bbd760a152321f2143af7,qop=auth';
const secretOf = (user: string) =>
  user === 'chris' ? createHash('md5').update('chris:elwood.innosoft.com:secret').digest('hex') : undefined;

test('a response is accepted only once and only for its own challenge', () => {
  const server = exchange();
  expect(server.check(Buffer.from(RESPONSE), secretOf)).toBe('chris');
  expect(String(server.confirmation)).toBe('rspauth=ea40f60335c427b5527b84dbabcdfffd');
  expect(server.check(Buffer.from(RESPONSE), secretOf)).toBeNull();
  expect(exchange('another').check(Buffer.from(RESPONSE), secretOf)).toBeNull();
});

test.each([
  '',
  RESPONSE.replace('d388', 'd389'),
  RESPONSE.replace('chris', 'eve'),
  `username="eve",${RESPONSE}`,
  `${RESPONSE},authzid="boss"`,
  `${RESPONSE},"`,
])('rejects invalid response %#', (response) => expect(exchange().check(Buffer.from(response), secretOf)).toBeNull());
