import { encodeOperation, type Operation } from '@grove/wire';
import { type FakeTransport, scriptedSession } from '../testing/fake-replica';
import { type SessionState } from './index';

const STEP_MS = 10;

/** Starts a session with the default options on replica a:1. */
function setUp(endpoints = ['a:1', 'b:2', 'c:3']) {
  const { clock, transport, core } = scriptedSession({ endpoints, shuffleEndpoints: false });
  core.start();
  const first = transport.last.started({ timeoutMs: 10_000 }).flush();
  const states: SessionState[] = [];
  core.onState((state) => states.push(state));
  /** Runs until the session leaves the replica or `limitMs` have passed, and returns the elapsed time. */
  const run = (limitMs: number, step: () => void): number => {
    let elapsedMs = 0;
    for (; elapsedMs < limitMs && !first.isClosed; elapsedMs += STEP_MS) {
      clock.advance(STEP_MS);
      step();
    }
    clock.advance(0);
    return elapsedMs;
  };
  let answered = 0;
  let confirmedAtMs = clock.nowMs();
  /** Answers new pings like a replica: a pong reports the confirmation of the previous ping. */
  const respondToPings = (reachesLeader: boolean): void => {
    for (; answered < first.pings.length; answered += 1) {
      first.pong(10, clock.nowMs() - confirmedAtMs, first.pings[answered]).flush();
      if (reachesLeader) confirmedAtMs = clock.nowMs();
    }
  };
  const submit = (operation: Operation): void => core.submit(operation.type, true, encodeOperation(operation), 0, 0, () => undefined);
  const write = (bytes: number): void => submit({ type: 'setData', path: '/a', data: new Uint8Array(bytes), version: null });
  return { clock, transport, core, first, states, run, respondToPings, submit, write };
}

describe('a slow link', () => {
  test.each([
    ['a large frame is arriving', true, 0],
    ['a large write is being sent', false, 1_000_000],
  ])('keeps the session confirmed on a second connection while %s', (_name, isDownload, writeBytes) => {
    const { transport, core, first, states, run, respondToPings, write } = setUp();
    first.isTransferring = isDownload;
    if (!isDownload) write(writeBytes);
    run(30_000, () => {
      if (!isDownload) first.raw(new Uint8Array(0));
      transport.keepAlives.at(-1)?.respond(500, 99);
    });
    expect(states).toEqual([]);
    expect(transport.keepAlives).toMatchObject([{ endpoint: 'a:1', isClosed: false }]);
    // The events up to the zxid of a KeepAlive response have not been delivered yet.
    expect(core.lastZxidSeen).toBeLessThan(99);
    first.isTransferring = false;
    run(2_000, () => respondToPings(true));
    expect(transport.keepAlives).toMatchObject([{ isClosed: true }]);
    expect(first.isClosed).toBe(false);
  });

  test('opens the second connection although every tick is late', () => {
    const { clock, transport, first } = setUp();
    first.isTransferring = true;
    for (let tick = 0; tick < 4; tick += 1) {
      clock.stop(900);
      clock.advance(0);
    }
    expect(transport.keepAlives).toHaveLength(1);
  });

  test('dates a late pong from its own ping', () => {
    const { core, first, run } = setUp();
    first.isTransferring = true;
    run(8_000, () => undefined);
    expect(core.state).toBe('SUSPENDED');
    first.pong(10, 1_000, first.pings[0]).flush();
    expect(core.state).toBe('SUSPENDED');
    first.pong(10, 1_000).flush();
    expect(core.state).toBe('CONNECTED');
  });

  test('suspends the session if KeepAlive returns only an old confirmation, and tries the other replicas', () => {
    const { clock, transport, first, states, run } = setUp();
    const startMs = clock.nowMs();
    first.isTransferring = true;
    run(6_700, () => transport.keepAlives.at(-1)?.respond(clock.nowMs() - startMs));
    clock.advance(100);
    expect(states).toEqual(['SUSPENDED']);
    expect(transport.keepAlives.map(({ endpoint }) => endpoint)).toEqual(['a:1', 'b:2', 'c:3']);
  });

  test('opens no second connection to a busy replica that sends only empty frames', () => {
    const { transport, first, run } = setUp();
    run(6_000, () => first.raw(new Uint8Array(0)));
    expect(transport.keepAlives).toEqual([]);
    expect(first.isClosed).toBe(false);
  });
});

describe('a replica that cannot reach the leader', () => {
  test.each([
    ['a waiting client', true, 2_700],
    ['an idle client', false, 4_000],
  ])('is left by %s before its locks are lost', (_name, isWaiting, limitMs) => {
    const { transport, states, run, respondToPings, write } = setUp();
    if (isWaiting) write(1);
    run(5_100, () => respondToPings(true));
    expect(transport.keepAlives).toEqual([]);
    const leftAfterMs = run(10_000, () => {
      respondToPings(false);
      const last = transport.keepAlives.at(-1);
      if (last?.endpoint === 'b:2') last.events.onClosed('refused');
      else last?.respond(0);
    });
    expect(leftAfterMs).toBeLessThan(limitMs);
    expect(transport.last.endpoint).toBe('c:3');
    expect(transport.keepAlives.every(({ isClosed }) => isClosed)).toBe(true);
    expect(states).toEqual(['CONNECTING']);
  });

  test('is kept while no replica gets a confirmation, and after all recover', () => {
    const { transport, core, first, run, respondToPings, write } = setUp();
    write(1);
    run(8_000, () => respondToPings(false));
    expect(core.state).toBe('SUSPENDED');
    expect(transport.keepAlives.length).toBeLessThanOrEqual(3);
    // A replica confirms the pings that it has received as soon as the leader is back.
    transport.keepAlives.at(-1)?.respond(0);
    run(3_000, () => first.pong(10, 100).flush());
    expect(core.state).toBe('CONNECTED');
    expect(transport.connections).toHaveLength(1);
  });
});

test('waits for the whole silence limit if the replica had already slowed down', () => {
  const { run, respondToPings, write } = setUp();
  write(1);
  run(1_100, () => undefined);
  respondToPings(true);
  expect(run(10_000, () => undefined)).toBeGreaterThan(2_200);
});

test('P13 leaves a frozen replica within 2.2 s after a request', () => {
  const { run, respondToPings, write } = setUp();
  run(1_700, () => respondToPings(true));
  write(1);
  expect(run(10_000, () => undefined)).toBeLessThanOrEqual(2_200);
});

test.each([
  [0, 2_170],
  [600, 1_570],
  [1_400, 1_170],
])('P13 leaves a replica that freezes after %d ms of lag within another %d ms', (behindMs, limitMs) => {
  const { first, run, write } = setUp();
  write(1);
  run(670, () => undefined);
  first.pong(10, 0, first.pings.at(-1), behindMs).flush();
  expect(Math.abs(run(10_000, () => undefined) - limitMs)).toBeLessThanOrEqual(20);
});

test('P13 deducts the lag from the silence limit if the last pong was slow too', () => {
  const { first, run, write } = setUp();
  write(1);
  run(1_100, () => undefined);
  first.pong(10, 0, first.pings.at(-1), 1_000).flush();
  // The next ping is due after 235 ms.
  expect(Math.abs(run(10_000, () => undefined) - 1_235)).toBeLessThanOrEqual(20);
});

test.each([
  ['after 1 s if its replica was behind, because it may be the failing leader', 1_400, 1_000],
  ['only after 2.5 s if its replica kept up', 0, 2_500],
])('P13 skips a frozen next endpoint %s', (_, behindMs, limitMs) => {
  const { clock, transport, first, run, write } = setUp();
  write(1);
  run(670, () => undefined);
  first.pong(10, 0, first.pings.at(-1), behindMs).flush();
  first.break('not keeping up');
  clock.advance(limitMs - 50);
  expect(transport.last.endpoint).toBe('b:2');
  clock.advance(100);
  expect(transport.last.endpoint).toBe('c:3');
});

test('P13 skips a second frozen replica of five', () => {
  const { clock, transport, run, write } = setUp(['a:1', 'b:2', 'c:3', 'd:4', 'e:5']);
  write(1);
  expect(run(10_000, () => transport.keepAlives.find(({ endpoint }) => endpoint === 'c:3')?.respond(0))).toBeLessThanOrEqual(2_700);
  transport.keepAlives.find(({ endpoint }) => endpoint === 'c:3')?.respond(0);
  clock.advance(100);
  expect(transport.connections.map(({ endpoint }) => endpoint)).toEqual(['a:1', 'c:3']);
  transport.last.started({ timeoutMs: 10_000 }).flush();
  clock.advance(100);
  expect(transport.keepAlives).toMatchObject([{ isClosed: true }, { isClosed: true }]);
});

describe('two impaired replicas of five', () => {
  const FIVE = ['a:1', 'b:2', 'c:3', 'd:4', 'e:5'];
  const respondAt = (transport: FakeTransport, at: string): void => {
    for (const call of transport.keepAlives) if (call.endpoint === at && !call.isClosed) call.respond(0);
  };

  /** The replica stalls for too short a time to be suspect, and then disconnects the client. */
  function evictAfterStall() {
    const setup = setUp(FIVE);
    setup.write(1);
    setup.run(1_200, () => undefined);
    expect(setup.transport.keepAlives).toEqual([]);
    setup.first.raw(new Uint8Array(0));
    setup.first.break('not keeping up');
    setup.clock.advance(STEP_MS);
    return setup;
  }

  test('P13 skips a stalled successor within 0.2 s', () => {
    const { clock, transport } = evictAfterStall();
    respondAt(transport, 'c:3');
    clock.advance(190);
    expect(transport.connections.map(({ endpoint }) => endpoint)).toEqual(['a:1', 'b:2', 'c:3']);
    expect(transport.keepAlives.every(({ isClosed }) => isClosed)).toBe(true);
  });

  test('P13 skips a successor within 0.2 s if it has paused since it last responded', () => {
    const { clock, transport, first, run, write } = setUp(FIVE);
    write(1);
    run(10_000, () => {
      if (!first.isClosed) respondAt(transport, 'c:3');
    });
    expect(transport.last.endpoint).toBe('c:3');
    respondAt(transport, 'b:2');
    clock.advance(190);
    expect(transport.connections.map(({ endpoint }) => endpoint)).toEqual(['a:1', 'c:3', 'b:2']);
  });

  test('P13 skips a hung replica within 3 s after an election has delayed the first attempt', () => {
    const { clock, transport, first } = setUp(FIVE);
    first.break('killed');
    clock.advance(2_200);
    expect(transport.connections.map(({ endpoint }) => endpoint)).toEqual(['a:1', 'b:2', 'c:3', 'd:4']);
  });

  test('P13 gives a successor that responds 0.3 s to start the session, and the next one longer', () => {
    const { clock, transport } = evictAfterStall();
    respondAt(transport, 'c:3');
    respondAt(transport, 'b:2');
    clock.advance(280);
    expect(transport.last.endpoint).toBe('b:2');
    clock.advance(120);
    expect(transport.last.endpoint).toBe('c:3');
    clock.advance(800);
    expect(transport.connections.map(({ endpoint }) => endpoint)).toEqual(['a:1', 'b:2', 'c:3']);
    expect(transport.keepAlives).toMatchObject([{ isClosed: true }, { isClosed: true }]);
  });

  test('P13 does not leave a successor that responds for one that cannot reach the leader', () => {
    const { clock, transport } = evictAfterStall();
    transport.keepAlives.find(({ endpoint }) => endpoint === 'c:3')?.respond(5_000);
    respondAt(transport, 'b:2');
    clock.advance(900);
    expect(transport.connections.map(({ endpoint }) => endpoint)).toEqual(['a:1', 'b:2']);
  });

  test('ends the search once the session has started', () => {
    const { clock, transport } = evictAfterStall();
    respondAt(transport, 'c:3');
    respondAt(transport, 'b:2');
    transport.last.started({ timeoutMs: 10_000 }).flush();
    clock.advance(500);
    expect(transport.last.endpoint).toBe('b:2');
    expect(transport.keepAlives).toMatchObject([{ isClosed: true }, { isClosed: true }]);
  });

  test('opens no further connection after a crash', () => {
    const { clock, transport, first, run, respondToPings } = setUp(FIVE);
    run(3_000, () => respondToPings(true));
    first.break('reset');
    clock.advance(900);
    expect(transport.keepAlives).toEqual([]);
  });

  test('P14 keeps renewing over a slow link while the session reconnects', () => {
    const { clock, transport, first, states, run } = setUp(FIVE);
    first.isTransferring = true;
    run(5_000, () => respondAt(transport, 'c:3'));
    first.break('not keeping up');
    for (let elapsedMs = 0; elapsedMs < 10_000; elapsedMs += STEP_MS) {
      clock.advance(STEP_MS);
      respondAt(transport, 'c:3');
    }
    expect(transport.connections[1]?.endpoint).toBe('c:3');
    expect(states).toEqual(['CONNECTING']);
  });
});

describe('a lock holder', () => {
  const LOCK = { type: 'create', path: '/lock', data: new Uint8Array(0), kind: 'ephemeral', sequential: false } as const;
  const openEndpoints = ({ keepAlives }: FakeTransport): string[] =>
    keepAlives.filter(({ isClosed }) => !isClosed).map(({ endpoint }) => endpoint);

  /** Loses the session's replica, after which no attach succeeds, and waits until the confirmation is old. */
  function withOldConfirmation(operation: Operation = LOCK) {
    const context = setUp();
    context.submit(operation);
    context.first.break('reset');
    context.clock.advance(3_300);
    expect(context.transport.keepAlives).toEqual([]);
    context.clock.advance(500);
    return context;
  }

  test.each<[string, Operation, string[]]>([
    ['an ephemeral create', LOCK, ['a:1', 'b:2', 'c:3']],
    ['a multi with an ephemeral create', { type: 'multi', parts: [LOCK] }, ['a:1', 'b:2', 'c:3']],
    ['a persistent create', { ...LOCK, kind: 'persistent' }, []],
  ])('is recognized by its writes: %s', (_, operation, endpoints) => {
    expect(openEndpoints(withOldConfirmation(operation).transport)).toEqual(endpoints);
  });

  test('P12 dates a renewal from its call, and stops renewing once it is recent', () => {
    const { clock, transport, core } = withOldConfirmation();
    const call = transport.keepAlives[2];
    clock.advance(600);
    call?.respond(100);
    clock.advance(100);
    expect(openEndpoints(transport)).toEqual([]);
    // The call was sent between 3.33 and 3.8 s, and answered at 4.4 s.
    clock.advance(5_300);
    expect(core.state).toBe('CONNECTING');
    clock.advance(600);
    expect(core.state).toBe('SUSPENDED');
  });

  test.each<[string, (context: ReturnType<typeof setUp>) => void]>([
    ['it is being closed', ({ core }) => core.close(() => undefined)],
    ['it is abandoned', ({ core }) => core.abandon()],
    ['it may have expired', ({ clock }) => clock.advance(6_200)],
  ])('stops renewing its session once %s', (_, end) => {
    const context = withOldConfirmation();
    end(context);
    context.clock.advance(100);
    expect(openEndpoints(context.transport)).toEqual([]);
  });

  test('opens no further connection while it is healthy and idle', () => {
    const { core, transport, run, respondToPings } = setUp();
    core.noteWrite(LOCK);
    run(60_000, () => respondToPings(true));
    expect(transport.keepAlives).toEqual([]);
  });
});

describe('an outage', () => {
  /** Loses the session's replica, and lets every attempt time out for 20 s. */
  function afterOutage() {
    const context = setUp();
    context.first.break('reset');
    context.clock.advance(20_000);
    return context;
  }

  /** Runs until the next attempt begins, and returns the elapsed time. */
  function untilNextAttempt({ clock, transport }: ReturnType<typeof setUp>): number {
    const { last } = transport;
    const startMs = clock.nowMs();
    while (transport.last === last) clock.advance(STEP_MS);
    return clock.nowMs() - startMs;
  }

  test('P13 a frozen replica costs no more than 2.5 s, however long the outage has lasted', () => {
    const context = afterOutage();
    untilNextAttempt(context);
    expect(Array.from({ length: 4 }, () => untilNextAttempt(context))).toEqual([2_500, 2_500, 2_500, 2_500]);
  });

  test('the time spent at frozen replicas does not count as the delay of the next one', () => {
    const context = afterOutage();
    untilNextAttempt(context);
    expect(context.core.startDelayMs).toBeNull();
    context.clock.advance(30);
    context.transport.last.started({ timeoutMs: 10_000 }).flush();
    expect(context.core.startDelayMs).toBe(30);
  });
});
