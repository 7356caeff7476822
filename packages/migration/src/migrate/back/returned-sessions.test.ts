import { reportReturnedSessions } from './returned-sessions';

type Arguments = Parameters<typeof reportReturnedSessions>;

test('says why no session is counted if every timeout exceeds --watch-sessions', async () => {
  const event = jest.fn();
  const deps = { report: { event } } as unknown as Arguments[0];
  const sessions = [{ id: 1n, timeoutMs: 30_000 }] as unknown as Arguments[2];
  await reportReturnedSessions(deps, {} as unknown as Arguments[1], sessions, { unfencedMs: 0, startedMs: 0 }, 10_000);
  expect(event).toHaveBeenCalledWith('sessions', expect.objectContaining({ unwatched: 1 }), expect.stringContaining('at least 45 s'));
});
