import type { KerberosStep } from '@grove/engine';
import type { KerberosCalls } from '../kerberos-thread';
import { GssapiExchange, LOGIN_MS_MAX, TOKEN_BYTES_MAX } from './gssapi-exchange';
import { failureReporter, LIBRARY_FAILURES } from './login-failures';

const bytes = (text: string): Uint8Array => Buffer.from(text, 'latin1');
const ACCEPTED = { principal: bytes('ann@A'), isAnonymous: false, reply: bytes('mutual'), wrapped: bytes('offer'), context: bytes('') };
const CHOICE = '\x01\x00\x00\x00';
const log = jest.fn();

/** The fake library accepts every ticket with `accepted`, or hangs if that is null. It unwraps a token to itself. */
function exchangeWith(accepted: Partial<typeof ACCEPTED> | null): GssapiExchange {
  const run = (task: string, token: Uint8Array): Promise<unknown> =>
    accepted === null
      ? new Promise(() => undefined)
      : Promise.resolve({ ok: true, value: task === 'accept' ? { ...ACCEPTED, ...accepted } : token });
  const credential = { keytab: '', names: [], replayCache: '' };
  const mapping = { rules: [{ type: 'default' } as const], removesHost: true, removesRealm: true };
  const settings = { ...credential, ...mapping, principal: null, rulesText: '', superusers: new Set<string>() };
  const calls = { run } as KerberosCalls;
  return new GssapiExchange(
    { settings, credential, principals: [], localRealm: 'A', calls, reportFailure: failureReporter({ log }) },
    '10.0.0.1',
  );
}

/** Returns the reply to each token, or the outcome of the login. */
async function send(exchange: GssapiExchange, ...tokens: string[]): Promise<string[]> {
  const results: string[] = [];
  for (const token of tokens) {
    const step = await new Promise<KerberosStep>((resolve) => exchange.step(bytes(token), resolve));
    const reply = exchange.takeReply();
    if (reply !== null) results.push(Buffer.from(reply).toString());
    else results.push(`${step.type}: ${'name' in step ? step.name : 'reason' in step ? step.reason : ''}`);
  }
  return results;
}

beforeEach(() => {
  jest.useFakeTimers();
  log.mockClear();
});
afterEach(() => jest.useRealTimers());

test('a login has three steps with mutual authentication, and two without', async () => {
  expect(await send(exchangeWith({}), 'ticket', '', `${CHOICE}ann@A`)).toEqual(['mutual', 'offer', 'authenticated: ann']);
  expect(await send(exchangeWith({ reply: bytes('') }), 'ticket', CHOICE)).toEqual(['offer', 'authenticated: ann']);
  expect(jest.getTimerCount()).toBe(0);
});

test("a client that logged in with an alias gets the name of the ticket's principal", async () => {
  expect((await send(exchangeWith({}), 'ticket', '', `${CHOICE}alias@A`)).at(-1)).toBe('authenticated: ann');
});

test.each([
  ['a large token', {}, ['x'.repeat(TOKEN_BYTES_MAX + 1)], 'larger than'],
  ['an anonymous ticket', { isAnonymous: true }, ['ticket'], 'anonymous'],
  ['a principal that is not UTF-8', { principal: bytes('\xff@A') }, ['ticket'], 'unsupported form'],
  ['a skipped step', {}, ['ticket', CHOICE], 'unexpected token'],
  ['a second login', {}, ['ticket', '', CHOICE, 'ticket'], 'unexpected token'],
  ['a security layer', {}, ['ticket', '', '\x04\x00\x10\x00'], 'security layer'],
  ['a short choice', {}, ['ticket', '', '\x01'], 'security layer'],
])('%s is refused and logged', async (_name, accepted, tokens, cause) => {
  expect((await send(exchangeWith(accepted), ...tokens)).at(-1)).toMatch(new RegExp(`^refused: .*${cause}`));
  expect(log.mock.calls).toEqual([['warn', expect.stringContaining(cause), expect.objectContaining({ address: '10.0.0.1' })]]);
});

test('a login that takes too long can be retried, whether the library or the client is slow', async () => {
  const slowClient = exchangeWith({});
  await send(slowClient, 'ticket', '');
  const slowLibrary = send(exchangeWith(null), 'ticket');
  jest.advanceTimersByTime(LOGIN_MS_MAX);
  const overdue = ['unavailable: the login took longer than 10 seconds'];
  expect([await slowLibrary, await send(slowClient, CHOICE)]).toEqual([overdue, overdue]);
});

test('failures are rate-limited per cause, and the next entry counts those that were suppressed', () => {
  const now = jest.spyOn(performance, 'now').mockReturnValue(0);
  const report = failureReporter({ log });
  const { expired, replay } = LIBRARY_FAILURES;
  for (const failure of [expired, expired, replay, expired]) report(failure, '', '');
  now.mockReturnValue(10_000);
  report(expired, '', '');
  now.mockRestore();
  expect(log.mock.calls.map(([, , fields]) => (fields as { suppressed: number }).suppressed)).toEqual([0, 0, 2]);
});
