import { fakeContext } from '../testing/fake-context';
import { ReadBarrier } from './read-barrier';

function barrier(): { readBarrier: ReadBarrier; requests: number[] } {
  const requestedTokens: number[] = [];
  const readBarrier = new ReadBarrier(
    fakeContext({ tree: { appliedZxid: 10 }, step: ({ token }: { token: number }) => requestedTokens.push(token) }),
  );
  return { readBarrier, requests: requestedTokens };
}

test('retries any number of failed reads with a single read index request', () => {
  const { readBarrier, requests } = barrier();
  let answered = 0;
  // Use more reads than a function call can take as arguments, so that spreading them into a call would throw.
  const reads = 300_000;
  for (let at = 0; at < reads; at += 1) readBarrier.linearizable({ onBarrier: () => (answered += 1) });
  readBarrier.flush();
  readBarrier.onReady(requests[0] ?? 0, null);
  readBarrier.flush();
  expect(requests.length).toBe(2);
  readBarrier.onReady(requests[1] ?? 0, 10);
  expect(answered).toBe(reads);
});

test('drops abandoned waiters and notifies the others in order', () => {
  const { readBarrier } = barrier();
  const called: number[] = [];
  let gone = false;
  readBarrier.atLeast(Number.MAX_SAFE_INTEGER, { onBarrier: () => called.push(-1), isGone: () => gone });
  readBarrier.atLeast(12, { onBarrier: (zxid) => called.push(zxid) });
  readBarrier.atLeast(11, { onBarrier: (zxid) => called.push(zxid) });
  gone = true;
  readBarrier.dropAbandoned();
  readBarrier.onApplied(Number.MAX_SAFE_INTEGER);
  expect(called).toEqual([11, 12]);
  expect(readBarrier.hasWaiting).toBe(false);
});
