import { newCliFixture } from './run-grove.testkit';

test.each([
  ['"users" of the wrong type', '{"anonymous": true, "roles": [], "users": {"bob": "secret"}}', '"users" must be a list'],
  ['a duplicate key', '{"anonymous": false, "roles": [], "anonymous": true}', '"anonymous" appears twice'],
  ['a misspelled field', '{"anonymous": true, "roles": [], "Rules": []}', 'only these fields'],
])('access apply rejects a policy with %s', async (_, stdin, message) => {
  const grove = await newCliFixture();
  const ran = await grove.run(['access', 'apply', '-'], { stdin }).finally(() => grove.stop());
  expect(ran).toMatchObject({ code: 2, err: expect.stringContaining(message) as string });
});
