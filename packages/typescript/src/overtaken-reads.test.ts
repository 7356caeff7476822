import { ErrorCode, type OperationResult, type Stat } from '@grove/wire';
import { GroveClient, ReadOvertakenError } from './index';
import { type FakeConnection, scriptedSession } from './testing/fake-replica';

const times = { czxid: 5, mzxid: 5, pzxid: 5, ctimeMs: 0, mtimeMs: 0, version: 0, cversion: 0, aversion: 0 };
const stat: Stat = { ...times, kind: 'persistent', ownerSessionId: 0, ttlMs: 0, dataLength: 0, numChildren: 0 };
const data = (changes: Partial<Stat> = {}): OperationResult => ({
  type: 'getData',
  data: new Uint8Array(0),
  stat: { ...stat, ...changes },
});

/** Opens a session at zxid 10. */
function setUp() {
  const { clock, transport, core } = scriptedSession({ endpoints: ['a:1', 'b:2'] });
  core.start();
  transport.last.started({ zxid: 10 }).flush();
  /** Sends the queued requests, loses the connection, and sends them again on a connection that starts at zxid 30. */
  const reconnect = (lastSequence: number): FakeConnection => {
    clock.runDeferred();
    transport.last.break();
    clock.advance(100);
    transport.last.started({ zxid: 30, lastSequence }).flush();
    clock.runDeferred();
    return transport.last;
  };
  return { clock, transport, client: new GroveClient(core, { endpoints: [] }), reconnect };
}

const outcomeOf = (read: Promise<{ readonly zxid: number } | null>): Promise<unknown> =>
  read.then(
    (result) => result?.zxid,
    (error: unknown) => (error instanceof ReadOvertakenError ? 'overtaken' : (error as Error).name),
  );

test('P2: a resent read names the first write after it, and an unordered read only before an ordered one', () => {
  const { client, reconnect } = setUp();
  void client.unordered.getData('/a');
  void client.getData('/a');
  void client.delete('/a');
  void client.delete('/b');
  void client.getData('/a');
  void client.unordered.getData('/a');
  void client.delete('/c');
  void client.getData('/a');
  expect(reconnect(2).requests.map(({ nextWriteSequence = 0 }) => nextWriteSequence)).toEqual([1, 1, 0, 0, 3, 0, 0, 0]);
});

test('if the replica cannot read the earlier state, an ordered read fails and an unordered one is repeated', async () => {
  const { client, clock, reconnect } = setUp();
  const unordered = outcomeOf(client.unordered.getData('/a'));
  const ordered = client.getData('/a');
  void client.delete('/b');
  const replica = reconnect(1);
  for (const at of [0, 1]) replica.answer(replica.requests[at], 19, undefined, ErrorCode.READOVERTAKEN);
  replica.answer(replica.requests[2], 20, { type: 'delete' }).flush();
  await expect(ordered).rejects.toBeInstanceOf(ReadOvertakenError);
  await expect(ordered).rejects.toMatchObject({ code: ErrorCode.CONNECTIONLOSS, path: '/a' });
  clock.runDeferred();
  replica.answer(replica.requests[3], 30, data()).flush();
  expect(await unordered).toBe(30);
});
