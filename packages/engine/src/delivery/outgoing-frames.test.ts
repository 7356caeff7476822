import { fakeContext } from '../testing/fake-context';
import { OutgoingFrames } from './outgoing-frames';

function fanOut(clients: number) {
  const clock = { nowMs: 0 };
  const frames = new OutgoingFrames(fakeContext({ nowMs: () => clock.nowMs }));
  const sent: number[] = [];
  const connections = Array.from({ length: clients }, (_, n) => ({ dirty: false, endOfTick: () => void sent.push(n) }));
  const notifyAll = (bytes: number): void => connections.forEach((connection) => frames.markEvent(connection, bytes));
  return { clock, frames, sent, connections, notifyAll };
}

test('sends batched events in the first tick without new events, and a response immediately', () => {
  const { frames, sent, connections, notifyAll } = fanOut(100);
  notifyAll(100);
  for (const connection of connections.slice(50, 51)) frames.markDirty(connection);
  frames.flush();
  expect([sent.includes(50), sent.includes(99), frames.isWaiting]).toEqual([true, false, true]);
  frames.flush();
  expect([new Set(sent).size, frames.isWaiting]).toEqual([100, false]);
});

test.each([
  ['few clients', 20, 100, 0],
  ['the delay per client', 100, 100, 25],
  ['the maximum delay', 490, 10, 100],
  ['the size limit', 100, 32 * 1024, 2],
])('a continuous stream of events is not delayed indefinitely: %s', (_limit, clients, bytes, dueMs) => {
  const { clock, frames, sent, notifyAll } = fanOut(clients);
  for (; clock.nowMs <= dueMs; clock.nowMs += 1) {
    expect(sent).not.toContain(clients - 1);
    notifyAll(bytes);
    frames.flush();
  }
  expect(new Set(sent).size).toBe(clients);
});

test('a batch for many clients pauses the apply loop only if it is full', () => {
  const { frames, notifyAll } = fanOut(1_100);
  notifyAll(100);
  expect(frames.isBehind).toBe(false);
  notifyAll(8 * 1024);
  expect(frames.isBehind).toBe(true);
});
