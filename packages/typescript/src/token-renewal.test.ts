import { renewToken } from './token-renewal';

afterEach(() => jest.useRealTimers());

test('keeps renewing after a call of the token function hangs', async () => {
  jest.useFakeTimers();
  const tokenUntil = (ms: number): string => `.${Buffer.from(JSON.stringify({ exp: (Date.now() + ms) / 1000 })).toString('base64url')}.`;
  const next = tokenUntil(600_000);
  const credential = jest
    .fn()
    .mockReturnValueOnce(new Promise(() => undefined))
    .mockReturnValue(next);
  const send = jest.fn(() => Promise.resolve());
  const stop = renewToken({ scheme: 'bearer', credential }, tokenUntil(60_000), send);
  await jest.advanceTimersByTimeAsync(59_000);
  stop();
  expect(send.mock.calls).toEqual([[next]]);
});
