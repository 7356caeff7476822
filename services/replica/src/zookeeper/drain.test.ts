import { answer, connectWithSession, describeRequests, engine, serveEachTest, server } from './connection.testkit';

serveEachTest();

const DELETE = { type: 'delete', path: '/a', version: -1 } as const;
const NEVER_MS = 60_000;

test('a drain answers the forwarded requests, executes no later one, and waits for the client to close', async () => {
  const { client, stream } = await connectWithSession();
  const idle = await connectWithSession();
  const forwarded = client.request(DELETE);
  await engine.until(() => stream.frames.length > 0);
  let isDrained = false;
  const drained = server.drain(NEVER_MS).then(() => (isDrained = true));
  const late = client.request(DELETE);
  await idle.client.until(({ kind }) => kind === 'closed');
  client.socket.pause();
  answer(stream, 1, 51);
  await engine.until(() => stream.isDisconnected);
  // A round trip on another connection gives the server time to close too early.
  await connectWithSession();
  expect(isDrained).toBe(false);
  client.socket.resume();
  await drained;
  expect([await forwarded, await late]).toMatchObject([{ error: 0 }, null]);
  expect(describeRequests(stream)).toEqual(['delete 1']);
});

test.each(['before', 'during'])('P12 a drain renews the session and waits for its confirmation, if a reply is held %s it', async (when) => {
  const { client, stream } = await connectWithSession();
  const reply = client.request(DELETE);
  await engine.until(() => stream.frames.length > 0);
  let confirm = (): void => undefined;
  stream.awaitsConfirmation = (_ageMs, onConfirmed) => {
    confirm = onConfirmed;
    return true;
  };
  if (when === 'before') answer(stream, 1, 51);
  const drained = server.drain(NEVER_MS);
  if (when === 'during') answer(stream, 1, 51);
  await engine.until(() => stream.frames.length > 1);
  expect([describeRequests(stream), stream.isDisconnected]).toEqual([['delete 1', 'ping 0'], false]);
  stream.awaitsConfirmation = () => false;
  confirm();
  await drained;
  expect(await reply).toMatchObject({ error: 0 });
});

test('a drain ends at its time limit if a request is never answered', async () => {
  const { client, stream } = await connectWithSession();
  void client.request(DELETE);
  await engine.until(() => stream.frames.length > 0);
  await server.drain(10);
  expect(stream.isDisconnected).toBe(false);
});
