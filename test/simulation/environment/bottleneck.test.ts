import { Bottleneck } from './bottleneck';
import { EventQueue } from './event-queue';

function setUp(untilMs = Infinity) {
  const queue = new EventQueue();
  const bottleneck = new Bottleneck(queue, 125, untilMs);
  const arrivals = new Map<string, number>();
  const send = (flow: object, name: string, bytes: number): void =>
    bottleneck.transmit(flow, bytes, (_, isLast) => {
      if (isLast) arrivals.set(name, queue.nowMs);
    });
  const run = (): void => {
    while (queue.step(Infinity));
  };
  return { bottleneck, arrivals, send, run };
}

describe('a bottleneck', () => {
  it('limits the rate, keeps the order of a flow, and lets another flow pass', () => {
    const { arrivals, send, run } = setUp();
    const bulk = {};
    send(bulk, 'large', 1_000_000);
    send(bulk, 'behind it', 10);
    const control = {};
    for (let n = 0; n < 50; n++) send(control, 'heartbeat', 10);
    run();
    expect([...arrivals.keys()]).toEqual(['heartbeat', 'large', 'behind it']);
    expect(arrivals.get('heartbeat')).toBeLessThan(25);
    expect(arrivals.get('large')).toBeGreaterThan(8_000);
    expect(arrivals.get('large')).toBeLessThan(8_400);
  });

  it('drops the messages of a closed flow, and delivers all others when the limit ends', () => {
    const { bottleneck, arrivals, send, run } = setUp(500);
    const closed = {};
    send(closed, 'dropped', 10);
    send({}, 'large', 1_000_000);
    bottleneck.drop(closed);
    run();
    expect([...arrivals]).toEqual([['large', 500]]);
    expect(bottleneck.isOver).toBe(true);
  });
});
