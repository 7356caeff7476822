import { sha256 } from '@noble/hashes/sha2.js';
import { hashSessionSecret } from './session-secret';

test('consecutive secrets of any length get their own SHA-256 hashes', () => {
  const secrets = [16, 0, 200, 16, 63].map((length, at) => new Uint8Array(length).fill(at));
  expect(secrets.map(hashSessionSecret)).toEqual(secrets.map((secret) => sha256(secret)));
});
