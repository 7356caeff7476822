import { dirname } from 'node:path';
import { writeTempFiles } from '../testing/certificates.testkit';
import { SavedKeys } from './saved-keys';

const files = writeTempFiles<string>({});
afterAll(() => files.remove());

test('saved keys are used only for the issuer URL that they came from', async () => {
  const savedFor = (url: string): SavedKeys => new SavedKeys(dirname(files.file('any')), 'oidc', url);
  const keySet = { name: 'https://a.example', keys: [{ kty: 'EC' }] };
  expect(await savedFor('https://a.example').read()).toBeNull();
  await savedFor('https://a.example').write(keySet);
  expect(await savedFor('https://a.example').read()).toMatchObject(keySet);
  expect(await savedFor('https://b.example').read()).toBeNull();
});
