import { ErrorCode } from '@grove/wire';
import { type FakeClock, type FakeTransport, scriptedSession } from '../testing/fake-replica';
import { type SessionCore, type SessionOptions } from './index';

const OWN = 'aaaaaaaa-1111-4111-8111-111111111111';
const FOREIGN = 'bbbbbbbb-2222-4222-8222-222222222222';

function setUp(options: Partial<SessionOptions> = {}): { clock: FakeClock; transport: FakeTransport; core: SessionCore } {
  const { clock, transport, core } = scriptedSession({ endpoints: ['a:1', 'b:2'], shuffleEndpoints: false, ...options });
  core.start();
  return { clock, transport, core };
}

test('a pinned client ends at the first refusal if it has no session yet', () => {
  const { clock, transport, core } = setUp({ clusterId: OWN.toUpperCase() });
  expect(transport.last.expectedClusterId).toBe(OWN);
  transport.last.refuseAs(FOREIGN);
  clock.advance(5_000);
  expect(transport.connections).toHaveLength(1);
  expect(core.mismatch).toMatchObject({ expected: { clusterId: OWN, endpoint: null }, actual: { clusterId: FOREIGN, endpoint: 'a:1' } });
});

test('a replica that rejects the session does not determine the cluster', () => {
  const { clock, transport, core } = setUp();
  transport.last.ended(ErrorCode.CONNECTIONLOSS).flush(FOREIGN);
  clock.advance(1);
  transport.last.started().flush(OWN);
  expect(core.cluster).toEqual({ clusterId: OWN, endpoint: 'b:2' });
});

test('SESSIONEXPIRED from a foreign replica that accepted the stream while catching up does not end the session', () => {
  const { clock, transport, core } = setUp();
  transport.last.started().flush(OWN).break();
  clock.advance(1);
  transport.last.ended(ErrorCode.SESSIONEXPIRED).flush(FOREIGN);
  clock.advance(100);
  transport.last.started({ generation: 2 }).flush(OWN);
  expect([core.state, core.endpoint]).toEqual(['CONNECTED', 'a:1']);
});

test('a session that started without a cluster ID learns it later, and still accepts a replica without one', () => {
  const { clock, transport, core } = setUp();
  transport.last.started().flush();
  expect(core.cluster).toBeNull();
  transport.last.bookmark(11).flush(OWN).break();
  clock.advance(1);
  expect(transport.last.expectedClusterId).toBe(OWN);
  transport.last.started({ generation: 2, zxid: 11 }).flush();
  expect(core.state).toBe('CONNECTED');
});

test.each([
  { own: 'unreachable', code: undefined },
  { own: 'foreign too', code: ErrorCode.WRONGCLUSTER },
])('with one foreign endpoint and the other $own for a session timeout, the session ends with $code', ({ own, code }) => {
  const { clock, transport, core } = setUp();
  transport.last.started({ timeoutMs: 6_000 }).flush(OWN).break();
  const failFor = (durationMs: number): void => {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 100) {
      clock.advance(100);
      if (transport.last.endpoint === 'a:1' && own === 'unreachable') transport.last.break();
      else transport.last.refuseAs(FOREIGN);
    }
  };
  failFor(5_000);
  expect(core.ending).toBeNull();
  failFor(5_000);
  expect(core.ending?.code).toBe(code);
});
