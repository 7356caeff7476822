import { ErrorCode, encodeOperation, isWrite, type Operation } from '@grove/wire';
import { scriptedSession } from '../testing/fake-replica';
import { type SessionOptions, type SessionState, type SessionWatchEvent } from './index';

function setUp(options: Partial<SessionOptions> = {}) {
  const { clock, transport, core } = scriptedSession({ endpoints: ['a:1', 'b:2', 'c:3'], shuffleEndpoints: false, ...options });
  const states: SessionState[] = [];
  core.onState((state) => states.push(state));
  const responses: string[] = [];
  const submit = (operation: Operation, label: string, consistency = 0): void => {
    core.submit(operation.type, isWrite(operation.type), encodeOperation(operation), consistency, 0, (response) =>
      responses.push(`${label}:${response.code}@${response.zxid}`),
    );
  };
  core.start();
  const connect = (): void => {
    transport.last.started().flush();
    clock.runDeferred();
  };
  return { clock, transport, core, states, answers: responses, submit, connect };
}

const set = (path: string): Operation => ({ type: 'setData', path, data: Uint8Array.of(1), version: null });
const read = (path: string): Operation => ({ type: 'getData', path, watch: false });

describe('frames', () => {
  test('batches the requests of one event loop iteration into one ordered frame and numbers the writes', () => {
    const { transport, clock, submit, connect, answers } = setUp();
    submit(set('/early'), 'early');
    connect();
    submit(set('/a'), 'a');
    submit(read('/b'), 'b');
    submit(set('/c'), 'c');
    clock.runDeferred();
    const { last } = transport;
    expect(last.open).toBe(10_000);
    expect(last.frames).toEqual([0, 1, 3]);
    expect(last.requests.map(({ id, sequence }) => [id, sequence])).toEqual([
      [1, 1],
      [2, 2],
      [3, 0],
      [4, 3],
    ]);
    for (const [index, request] of last.requests.entries()) last.answer(request, 20 + index);
    last.flush();
    expect(answers).toEqual(['early:0@20', 'a:0@21', 'b:0@22', 'c:0@23']);
  });

  test('acknowledges the highest completed sequence number in the next frame', () => {
    const { transport, clock, submit, connect } = setUp();
    connect();
    submit(set('/a'), 'a');
    submit(set('/b'), 'b');
    clock.runDeferred();
    transport.last.answer(transport.last.requests[0], 11).flush();
    submit(read('/c'), 'c');
    clock.runDeferred();
    expect(transport.last.acknowledged).toBe(1);
  });

  test('queues requests beyond maxInFlight until responses arrive', () => {
    const { transport, clock, submit, connect } = setUp({ maxInFlight: 2 });
    connect();
    for (const label of ['a', 'b', 'c']) submit(set(`/${label}`), label);
    clock.runDeferred();
    expect(transport.last.requests).toHaveLength(2);
    transport.last.answer(transport.last.requests[0], 11).flush();
    clock.runDeferred();
    expect(transport.last.requests).toHaveLength(3);
  });

  test('fails an oversized request locally without consuming a sequence number', () => {
    const { transport, clock, submit, connect, answers } = setUp();
    connect();
    submit({ type: 'setData', path: '/a', data: new Uint8Array(5 * 1024 * 1024), version: null }, 'large');
    submit(set('/b'), 'b');
    clock.runDeferred();
    expect(answers).toEqual([`large:${ErrorCode.DATATOOLARGE}@0`]);
    expect(transport.last.requests.map(({ sequence }) => sequence)).toEqual([1]);
  });

  test.each([
    ['was applied', 0, 0],
    ['was not applied', ErrorCode.BADARGUMENTS, ErrorCode.DATATOOLARGE],
  ])('learns that a large write %s from a replica with a lower frame limit', (_name, replicaCode, code) => {
    const { transport, clock, submit, connect, answers } = setUp();
    transport.last.started({ maxFrameBytes: 6 * 1024 * 1024 }).flush();
    submit({ type: 'setData', path: '/a', data: new Uint8Array(5 * 1024 * 1024), version: null }, 'large');
    clock.runDeferred();
    expect(transport.last.requests.map(({ operation }) => 'path' in operation && operation.path)).toEqual(['/a']);
    transport.last.break();
    clock.advance(0);
    connect();
    const { last } = transport;
    expect(last.requests).toMatchObject([{ sequence: 1, operation: { type: 'setData', path: '' } }]);
    last.answer(last.requests[0], 20, undefined, replicaCode).flush();
    expect(answers).toEqual([`large:${code}@${code === 0 ? 20 : 0}`]);
  });
});

describe('a lost connection', () => {
  test('keeps a connection on which a large frame is still arriving, and drops it once nothing arrives', () => {
    const { transport, clock, submit, connect } = setUp();
    connect();
    const first = transport.last;
    first.isTransferring = true;
    submit(read('/large'), 'large');
    clock.advance(5_000);
    expect(transport.last).toBe(first);
    first.isTransferring = false;
    clock.advance(2_600);
    expect(transport.last).not.toBe(first);
  });

  test('keeps sending heartbeats while a pong is queued behind large frames', () => {
    const { transport, clock, connect } = setUp();
    connect();
    const first = transport.last;
    first.isTransferring = true;
    clock.advance(5_000);
    expect(first.pings.length).toBeGreaterThan(1);
  });

  test('S45 fails over immediately with the last seen zxid and resends outstanding requests in order', () => {
    const { transport, clock, submit, connect, answers, states } = setUp();
    connect();
    for (const label of ['a', 'b', 'c']) submit(set(`/${label}`), label);
    submit(read('/d'), 'd');
    clock.runDeferred();
    const first = transport.last;
    first.answer(first.requests[0], 40).flush();
    first.break();
    submit(set('/e'), 'e');
    clock.advance(0);
    const second = transport.last;
    expect(second.endpoint).toBe('b:2');
    expect(second.attach).toEqual({ sessionId: 77, secret: [1, 2, 3], lastZxidSeen: 40 });
    expect(second.requests).toEqual([]);
    second.started({ zxid: 41, lastSequence: 3 }).flush();
    clock.runDeferred();
    expect(second.requests.map(({ sequence, operation }) => [sequence, operation.type])).toEqual([
      [2, 'setData'],
      [3, 'setData'],
      [0, 'getData'],
      [4, 'setData'],
    ]);
    // Request IDs keep increasing, even for resent requests.
    expect(Math.min(...second.requests.map(({ id }) => id))).toBeGreaterThan(Math.max(...first.requests.map(({ id }) => id)));
    for (const request of second.requests) second.answer(request, 50);
    second.flush();
    expect(answers).toEqual(['a:0@40', 'b:0@50', 'c:0@50', 'd:0@50', 'e:0@50']);
    expect(states).toEqual(['CONNECTED', 'CONNECTING', 'CONNECTED']);
  });

  test('ignores late responses from an abandoned connection', () => {
    const { transport, clock, submit, connect, answers } = setUp();
    connect();
    submit(set('/a'), 'a');
    clock.runDeferred();
    const first = transport.last;
    first.break();
    clock.advance(0);
    first.answer(first.requests[0], 40).flush();
    expect(answers).toEqual([]);
  });

  test('backs off exponentially, up to the limit, after each round of failures', () => {
    const { transport, clock, connect } = setUp();
    connect();
    for (let attempt = 0; attempt < 60; attempt++) {
      transport.last.break('refused');
      clock.advance(0);
      const before = transport.connections.length;
      clock.advance(751);
      expect(transport.connections.length - before).toBeLessThanOrEqual(1);
    }
    const before = transport.connections.length;
    clock.advance(10_000);
    // The client also abandons a connection attempt that hangs, and starts a new one.
    expect(transport.connections.length).toBeGreaterThan(before);
  });

  test('fails over from a replica that stops responding to outstanding requests', () => {
    const { transport, clock, submit, connect } = setUp();
    connect();
    submit(set('/a'), 'a');
    clock.advance(1_200);
    expect(transport.last.endpoint).toBe('a:1');
    expect(transport.last.pings).toHaveLength(1);
    clock.advance(2_500);
    expect(transport.connections[0]?.isClosed).toBe(true);
    expect(transport.connections[1]?.endpoint).toBe('b:2');
  });

  test('waits longer for a replica that responds after two reconnects have timed out', () => {
    const { transport, clock, connect } = setUp();
    connect();
    const untilNextAttempt = (): number => {
      const [startMs, count] = [clock.nowMs(), transport.connections.length];
      while (transport.connections.length === count) clock.advance(50);
      return clock.nowMs() - startMs;
    };
    untilNextAttempt();
    expect(untilNextAttempt()).toBeLessThanOrEqual(3_100);
    expect(untilNextAttempt()).toBeLessThanOrEqual(3_100);
    transport.last.isTransferring = true;
    expect(untilNextAttempt()).toBeGreaterThanOrEqual(3_500);
  });

  test('reconnects and keeps the session after a malformed frame, an unexpected response or a sequence gap', () => {
    for (const fault of ['garbage', 'wrong answer', 'gap'] as const) {
      const { transport, clock, submit, connect, answers } = setUp();
      connect();
      submit(set('/a'), 'a');
      clock.runDeferred();
      const { last } = transport;
      const request = last.requests[0];
      if (fault === 'garbage') last.raw(Uint8Array.of(255, 255));
      else if (fault === 'gap') last.answer(request, 20, undefined, ErrorCode.GAP).flush();
      else last.answer({ id: 999, sequence: 0, operation: set('/a'), consistency: 0 }, 20).flush();
      clock.advance(0);
      expect(transport.connections).toHaveLength(2);
      transport.last.started({ zxid: 30 }).flush();
      clock.runDeferred();
      transport.last.answer(transport.last.requests[0], 31).flush();
      expect(answers).toEqual(['a:0@31']);
    }
  });
});

describe('session termination', () => {
  test('S45 fails in-flight writes with OUTCOMEUNKNOWN and other requests with SESSIONEXPIRED', () => {
    const { transport, clock, submit, connect, answers, states } = setUp();
    connect();
    submit(set('/sent'), 'sent');
    submit(read('/r'), 'read');
    clock.runDeferred();
    transport.last.break();
    submit(set('/never'), 'never');
    clock.advance(0);
    transport.last.ended(ErrorCode.SESSIONEXPIRED).flush();
    expect(answers).toEqual([
      `sent:${ErrorCode.OUTCOMEUNKNOWN}@0`,
      `read:${ErrorCode.SESSIONEXPIRED}@0`,
      `never:${ErrorCode.SESSIONEXPIRED}@0`,
    ]);
    expect(states.at(-1)).toBe('EXPIRED');
    submit(set('/late'), 'late');
    clock.runDeferred();
    expect(answers.at(-1)).toBe(`late:${ErrorCode.SESSIONEXPIRED}@0`);
    clock.advance(60_000);
    expect(transport.connections).toHaveLength(2);
  });

  test('close completes after all earlier requests', () => {
    const { transport, clock, core, submit, connect, answers, states } = setUp();
    connect();
    submit(set('/a'), 'a');
    core.close((code) => answers.push(`close:${code}`));
    clock.runDeferred();
    const { last } = transport;
    expect(last.requests.map(({ operation, sequence }) => [operation.type, sequence])).toEqual([
      ['setData', 1],
      ['close', 2],
    ]);
    last.answer(last.requests[0], 20).answer(last.requests[1], 21, { type: 'close' }).ended(0).flush();
    expect(answers).toEqual(['a:0@20', 'close:0']);
    expect(states.at(-1)).toBe('CLOSED');
    expect(last.isClosed).toBe(true);
  });

  test('close succeeds if it was applied before the connection was lost', () => {
    const { transport, clock, core, connect, answers } = setUp();
    connect();
    core.close((code) => answers.push(`close:${code}`));
    clock.runDeferred();
    transport.last.break();
    clock.advance(0);
    transport.last.ended(ErrorCode.SESSIONEXPIRED).flush();
    expect(answers).toEqual(['close:0']);
    expect(core.state).toBe('CLOSED');
  });

  test('closes the client when another connection takes over the session', () => {
    const { transport, clock, submit, connect, core, answers } = setUp();
    connect();
    submit(read('/a'), 'a');
    clock.runDeferred();
    transport.last.ended(ErrorCode.SESSIONMOVED).flush();
    expect(answers).toEqual([`a:${ErrorCode.SESSIONMOVED}@0`]);
    expect(core.state).toBe('CLOSED');
  });

  test('reattaches if its own delayed attach takes over the session, but closes if another client does', () => {
    const { transport, clock, submit, core, answers, connect } = setUp();
    connect();
    submit(set('/a'), 'a');
    clock.runDeferred();
    transport.last.break();
    clock.advance(100);
    // The first replica forwards the attach request to the leader and then crashes. The client sends a second attach request through the
    // next replica, and the second request is applied before the first.
    expect(transport.last.attach).not.toBeNull();
    transport.last.break();
    clock.advance(100);
    transport.last.started({ generation: 2 }).flush();
    clock.runDeferred();
    transport.last.ended(ErrorCode.SESSIONMOVED).flush();
    expect(core.state).not.toBe('CLOSED');
    clock.advance(100);
    transport.last.started({ generation: 4, zxid: 20 }).flush();
    clock.runDeferred();
    transport.last.answer(transport.last.requests[0], 21).flush();
    expect(answers).toEqual(['a:0@21']);
    transport.last.ended(ErrorCode.SESSIONMOVED).flush();
    expect(core.state).toBe('CLOSED');
  });

  test('closes with the last error if no replica is available for giveUpAfterMs', () => {
    const { transport, clock, submit, core, answers } = setUp({ giveUpAfterMs: 5_000 });
    submit(set('/a'), 'a');
    for (let attempt = 0; attempt < 40 && core.ending === null; attempt++) {
      if (!transport.last.isClosed) transport.last.break('refused');
      clock.advance(200);
    }
    expect(answers).toEqual([`a:${ErrorCode.CONNECTIONLOSS}@0`]);
    expect(core.ending?.message).toContain('refused');
  });

  test.each([
    ['a request', true, false, true],
    ['no request', false, false, true],
    ['requests that are answered', true, true, false],
  ])('applies giveUpAfterMs when replicas accept the session and then disconnect: %s', (_name, sends, isAnswered, givesUp) => {
    const { transport, clock, submit, core, connect } = setUp({ giveUpAfterMs: 5_000 });
    for (let attempt = 0; attempt < 60 && core.ending === null; attempt++) {
      if (sends) submit(read('/a'), 'a');
      connect();
      if (isAnswered) transport.last.answer(transport.last.requests[0], 1).flush();
      transport.last.break('dropped');
      clock.advance(1_000);
    }
    expect(core.ending?.message.includes('dropped') ?? false).toBe(givesUp);
  });
});

describe('session confirmation', () => {
  test('stays CONNECTED while confirmed and becomes SUSPENDED after two thirds of the timeout', () => {
    const { transport, clock, connect, states, core } = setUp();
    connect();
    for (let round = 0; round < 20; round++) {
      clock.advance(1_000);
      // The pong reports that the leader last confirmed the session one second ago.
      if (transport.last.pings.length > 0) transport.last.pong(10, 1_000).flush();
    }
    expect(states).toEqual(['CONNECTED']);
    // Now the replica still responds to pings, but has no leader to confirm the session, so the confirmation in each pong gets older.
    let age = 1_000;
    for (let round = 0; round < 8; round++) {
      age += 500;
      clock.advance(500);
      transport.last.pong(10, age).flush();
    }
    expect(core.state).toBe('SUSPENDED');
    expect(transport.connections).toHaveLength(1);
    clock.advance(1_000);
    transport.last.pong(10, 0).flush();
    expect(core.state).toBe('CONNECTED');
  });

  test('a partitioned client becomes SUSPENDED before the server can release its locks', () => {
    const { transport, clock, connect, core } = setUp();
    connect();
    transport.last.break();
    let suspendedAtMs = 0;
    const start = clock.nowMs();
    core.onState((state) => {
      if (state === 'SUSPENDED') suspendedAtMs = clock.nowMs() - start;
    });
    for (let round = 0; round < 120; round++) {
      clock.advance(50);
      if (!transport.last.isClosed) transport.last.break('refused');
    }
    expect(suspendedAtMs).toBeGreaterThan(0);
    expect(suspendedAtMs).toBeLessThanOrEqual((6_000 * 2) / 3 + 500);
    expect(core.state).toBe('SUSPENDED');
  });
});

describe('watches', () => {
  function watching() {
    const all = setUp();
    all.connect();
    const events: string[] = [];
    const listener =
      (name: string) =>
      (event: SessionWatchEvent): void => {
        events.push(`${name} ${event.type} ${event.path} ${event.zxid}`);
      };
    return { ...all, events, listener };
  }

  test('one-shot watches fire once, persistent watches repeatedly, and recursive watches for descendants', () => {
    const { core, transport, events, listener } = watching();
    core.watches.addOneShot('data', '/a', listener('data'));
    core.watches.addOneShot('child', '/a', listener('child'));
    core.watches.addOneShot('exists', '/b', listener('exists'));
    core.watches.addPersistent('/a', false, { onEvent: listener('persistent'), onLost: () => {} });
    core.watches.addPersistent('/', true, { onEvent: listener('recursive'), onLost: () => {} });
    transport.last.event(3, '/a', 20).event(3, '/a', 21).event(4, '/a', 22).event(1, '/b', 23).event(2, '/a/x', 24).flush();
    expect(events).toEqual([
      'data dataChanged /a 20',
      'persistent dataChanged /a 20',
      'recursive dataChanged /a 20',
      'persistent dataChanged /a 21',
      'recursive dataChanged /a 21',
      'child childrenChanged /a 22',
      'persistent childrenChanged /a 22',
      'exists created /b 23',
      'recursive created /b 23',
      'recursive deleted /a/x 24',
    ]);
    expect(core.lastZxidSeen).toBe(24);
  });

  test('restores watches from the last seen zxid before other requests and deduplicates replayed events', () => {
    const { core, transport, clock, events, listener, submit } = watching();
    core.watches.addOneShot('data', '/a', listener('data'));
    core.watches.addPersistent('/a', false, { onEvent: listener('persistent'), onLost: () => {} });
    core.watches.addPersistent('/', true, { onEvent: listener('recursive'), onLost: () => {} });
    transport.last.event(3, '/z', 30).flush();
    submit(set('/s'), 's');
    transport.last.break();
    clock.advance(0);
    const { last } = transport;
    last.started({ zxid: 60 }).flush();
    clock.runDeferred();
    expect(last.requests.map(({ operation }) => operation)).toEqual([
      {
        type: 'setWatches',
        relativeZxid: 30,
        dataPaths: [],
        existsPaths: [],
        childPaths: [],
        persistentPaths: ['/a'],
        persistentRecursivePaths: ['/'],
      },
      {
        type: 'setWatches',
        relativeZxid: 30,
        dataPaths: ['/a'],
        existsPaths: [],
        childPaths: [],
        persistentPaths: [],
        persistentRecursivePaths: [],
      },
      set('/s'),
    ]);
    events.length = 0;
    last.event(3, '/a', 41).answer(last.requests[0], 60).event(3, '/a', 41).answer(last.requests[1], 60).flush();
    expect(events).toEqual(['data dataChanged /a 41', 'persistent dataChanged /a 41', 'recursive dataChanged /a 41']);
  });

  test('P7: resumes from the last event within a partly delivered zxid, and from the zxid once it is complete', () => {
    const { core, transport, clock, events, listener } = watching();
    core.watches.addPersistent('/', true, { onEvent: listener('recursive'), onLost: () => {} });
    const again = (): unknown => {
      transport.last.break();
      clock.advance(0);
      const { last } = transport;
      last.started({ zxid: 60 }).flush();
      clock.runDeferred();
      last.answer(last.requests[0], 60).flush();
      return last.requests[0]?.operation;
    };
    const cursor = Uint8Array.of(7);
    transport.last
      .event(2, '/a', 30, { cursor: Uint8Array.of(6) })
      .event(2, '/b', 30, { cursor })
      .flush();
    expect(core.lastZxidSeen).toBe(30);
    expect(again()).toMatchObject({ relativeZxid: 29, cursor });
    transport.last.event(2, '/c', 61, { cursor }).event(2, '/d', 61, { cursor }).bookmark(61).flush();
    const closed = again();
    expect(closed).toMatchObject({ relativeZxid: 61 });
    expect(closed).not.toHaveProperty('cursor');
    expect(events).toEqual(['/a 30', '/b 30', '/c 61', '/d 61'].map((event) => `recursive deleted ${event}`));
  });

  test('restores the merged options of a path and delivers only the requested event types to each listener', () => {
    const { core, transport, clock, events, listener } = watching();
    const lost = { onLost: () => {} };
    core.watches.addPersistent('/a', false, { ...lost, options: { types: ['deleted'] }, onEvent: listener('deleted') });
    core.watches.addPersistent('/a', false, { ...lost, options: { types: ['created'], withData: true }, onEvent: listener('created') });
    transport.last.break();
    clock.advance(0);
    const { last } = transport;
    last.started({ zxid: 60 }).flush();
    clock.runDeferred();
    const watch = { type: 'addWatch', path: '/a', mode: 'persistent', types: ['deleted', 'created'], withData: true };
    expect(last.requests[0]?.operation).toMatchObject({ persistentPaths: [], persistentWatches: [{ watch }] });
    last
      .answer(last.requests[0], 60)
      .event(2, '/a', 61)
      .event(1, '/a', 62, { data: Uint8Array.of(5) })
      .flush();
    expect(events).toEqual(['deleted deleted /a 61', 'created created /a 62']);
  });

  test('reports persistent watches as lost after compaction and keeps one-shot watches', () => {
    const { core, transport, clock, events, listener } = watching();
    core.watches.addOneShot('data', '/a', listener('data'));
    core.watches.addPersistent('/', true, { onEvent: listener('recursive'), onLost: (code) => events.push(`lost ${code}`) });
    transport.last.break();
    clock.advance(0);
    const { last } = transport;
    last.started({ zxid: 60 }).flush();
    clock.runDeferred();
    last.answer(last.requests[0], 60, undefined, ErrorCode.COMPACTED).answer(last.requests[1], 60).event(3, '/a', 61).flush();
    expect(events).toEqual([`lost ${ErrorCode.COMPACTED}`, 'data dataChanged /a 61']);
  });

  test('restarts an interrupted replay from the same zxid without duplicate events', () => {
    const { core, transport, clock, listener, events } = watching();
    core.watches.addPersistent('/', true, { onEvent: listener('recursive'), onLost: () => {} });
    transport.last.event(3, '/z', 30).flush();
    transport.last.break();
    clock.advance(0);
    transport.last.started({ zxid: 60 }).flush();
    clock.runDeferred();
    transport.last.event(3, '/z', 40).flush();
    transport.last.break();
    clock.advance(0);
    const { last } = transport;
    last.started({ zxid: 70 }).flush();
    clock.runDeferred();
    expect(last.requests.map(({ operation }) => operation)).toEqual([expect.objectContaining({ type: 'setWatches', relativeZxid: 30 })]);
    last.event(3, '/z', 40).event(3, '/z', 50).answer(last.requests[0], 70).event(3, '/z', 71).flush();
    expect(events).toEqual([30, 40, 50, 71].map((zxid) => `recursive dataChanged /z ${zxid}`));
  });

  test('P7: delivers two identical events of one zxid, even if the replay is interrupted between them', () => {
    const { core, transport, clock, listener, events } = watching();
    core.watches.addPersistent('/', true, { onEvent: listener('recursive'), onLost: () => {} });
    core.watches.addPersistent('/z', false, { onEvent: listener('exact'), onLost: () => {} });
    const back = (): void => {
      transport.last.break();
      clock.advance(0);
      transport.last.started({ zxid: 60 }).flush();
      clock.runDeferred();
    };
    back();
    transport.last.event(3, '/z', 40).flush();
    back();
    const { last } = transport;
    last.event(3, '/z', 40).event(3, '/z', 40).event(3, '/z', 50).event(3, '/z', 50).answer(last.requests[0], 70).flush();
    const expected = [40, 40, 50, 50].flatMap((zxid) => ['exact', 'recursive'].map((name) => `${name} dataChanged /z ${zxid}`));
    expect(events).toEqual(expected);
  });

  test('a throwing listener does not affect other listeners, and its error is rethrown', () => {
    const { core, transport, clock, events, listener } = watching();
    core.watches.addOneShot('data', '/a', () => {
      throw new Error('from a listener');
    });
    core.watches.addOneShot('data', '/a', listener('second'));
    transport.last.event(3, '/a', 20).flush();
    expect(events).toEqual(['second dataChanged /a 20']);
    expect(() => clock.runDeferred()).toThrow('from a listener');
  });
});

describe('S66: a process paused for longer than its session timeout', () => {
  function stopped() {
    const all = setUp();
    all.connect();
    all.clock.advance(1_000);
    expect(all.transport.last.pings).toHaveLength(1);
    all.clock.stop(7_000);
    return all;
  }

  test('reads SUSPENDED and notifies listeners before any timer has fired', () => {
    const { core, states } = stopped();
    expect(core.state).toBe('SUSPENDED');
    expect(states).toEqual(['CONNECTED', 'SUSPENDED']);
  });

  test('becomes SUSPENDED before delivering responses buffered during the pause', () => {
    const all = setUp();
    all.connect();
    all.submit(read('/a'), 'read');
    all.clock.advance(1_000);
    const seen: unknown[] = [];
    all.core.submit('getData', false, encodeOperation(read('/a')), 0, 0, () => seen.push([...all.states]));
    all.clock.runDeferred();
    all.clock.stop(7_000);
    const { last } = all.transport;
    last.pong(11, 0).answer(last.requests[0], 11).answer(last.requests[1], 11).flush();
    expect(seen).toEqual([['CONNECTED', 'SUSPENDED']]);
    expect(all.core.state).toBe('SUSPENDED');
  });

  test('holds back writes until the session is confirmed, so they are not applied if it has expired', () => {
    const { transport, clock, submit, answers, core } = stopped();
    const { last } = transport;
    submit(read('/b'), 'read');
    submit(set('/a'), 'write');
    clock.runDeferred();
    expect(last.requests.map(({ operation }) => operation.type)).toEqual(['getData']);
    // This pong responds to a ping that was sent before the process paused, so it does not show that the session is still alive.
    last.answer(last.requests[0], 11).pong(11, 0).flush();
    clock.runDeferred();
    expect(last.requests).toHaveLength(1);
    expect(last.pings).toHaveLength(2);
    last.ended(ErrorCode.SESSIONEXPIRED).flush();
    expect(answers).toEqual(['read:0@11', `write:${ErrorCode.SESSIONEXPIRED}@0`]);
    expect(core.state).toBe('EXPIRED');
  });

  test('resumes writes after the leader confirms the session', () => {
    const { transport, clock, submit, core } = stopped();
    const { last } = transport;
    submit(set('/a'), 'write');
    clock.runDeferred();
    last.pong(11, 0).flush();
    clock.runDeferred();
    last.pong(11, 100).flush();
    clock.runDeferred();
    expect(core.state).toBe('CONNECTED');
    expect(last.requests.map(({ sequence }) => sequence)).toEqual([1]);
  });

  test('pings again after a delay if the confirmation is still too old', () => {
    const { transport, clock, submit } = stopped();
    const { last } = transport;
    submit(set('/a'), 'write');
    clock.runDeferred();
    last.pong(11, 0).flush();
    clock.runDeferred();
    last.pong(11, 9_000).flush();
    clock.runDeferred();
    expect([last.pings.length, last.requests.length]).toEqual([2, 0]);
    clock.advance(600);
    expect(last.pings).toHaveLength(3);
    last.pong(11, 10).flush();
    clock.runDeferred();
    expect(last.requests).toHaveLength(1);
  });
});

test('keeps state changes in order if a listener reads the state or closes the client', () => {
  const { core, connect, clock, transport } = setUp();
  const seen: string[] = [];
  core.onState((state) => {
    if (state === 'CONNECTING') core.abandon();
  });
  core.onState((state, previous) => seen.push(`${previous} ${state}`));
  connect();
  transport.last.break();
  clock.advance(0);
  expect(seen).toEqual(['CONNECTING CONNECTED', 'CONNECTED CONNECTING', 'CONNECTING CLOSED']);
});

describe('a replica without a leader', () => {
  const readOnly = { readOnly: true, zxid: 10 };

  test('serves reads with allowReadOnly and rejects writes without consuming sequence numbers', () => {
    const { transport, clock, submit, states, answers, core } = setUp({ allowReadOnly: true });
    const first = transport.last;
    expect(first.allowsReadOnly).toBe(true);
    first.started({ ...readOnly, sessionId: 0 }).flush();
    submit(set('/a'), 'write');
    submit(read('/a'), 'read');
    clock.runDeferred();
    expect(first.requests.map(({ sequence }) => sequence)).toEqual([0, 0]);
    first.answer(first.requests[0], 10, undefined, ErrorCode.NOTREADONLY).answer(first.requests[1], 10).flush();
    expect(answers).toEqual([`write:${ErrorCode.NOTREADONLY}@10`, 'read:0@10']);
    // A pong from a read-only replica does not show that the session is still alive, because only the leader can confirm that.
    clock.advance(1_100);
    first.pong(10, 0).flush();
    expect([core.state, core.id, states]).toEqual(['CONNECTED_READ_ONLY', 0, ['CONNECTED_READ_ONLY']]);
    first.ended(ErrorCode.CONNECTIONLOSS, 'there is a leader again').flush();
    clock.advance(100);
    const second = transport.last;
    expect(second.open).toBe(10_000);
    second.started().flush();
    submit(set('/b'), 'b');
    clock.runDeferred();
    expect(second.requests.map(({ sequence }) => sequence)).toEqual([1]);
    expect(states).toEqual(['CONNECTED_READ_ONLY', 'CONNECTING', 'CONNECTED']);
  });

  test('S45 is not sent writes with an unknown outcome, or any requests queued after them', () => {
    const { transport, clock, submit, connect, answers } = setUp({ allowReadOnly: true });
    connect();
    submit(set('/a'), 'a');
    submit(read('/a'), 'read');
    clock.runDeferred();
    transport.last.break();
    clock.advance(0);
    const second = transport.last;
    expect([second.attach?.sessionId, second.allowsReadOnly]).toEqual([77, true]);
    second.started(readOnly).flush();
    clock.advance(100);
    expect(second.requests).toEqual([]);
    second.ended(ErrorCode.CONNECTIONLOSS).flush();
    clock.advance(100);
    const third = transport.last;
    third.started({ zxid: 12, lastSequence: 1 }).flush();
    clock.runDeferred();
    expect(third.requests.map(({ sequence }) => sequence)).toEqual([1, 0]);
    third.answer(third.requests[0], 11).answer(third.requests[1], 12).flush();
    expect(answers).toEqual(['a:0@11', 'read:0@12']);
  });

  test('P4: is rejected if it is behind the last seen zxid, even without a session', () => {
    const { transport, clock, submit, answers, core } = setUp({ allowReadOnly: true });
    transport.last.started({ ...readOnly, sessionId: 0 }).flush();
    submit(read('/a'), 'read');
    clock.runDeferred();
    transport.last.answer(transport.last.requests[0], 10).flush();
    transport.last.break();
    clock.advance(100);
    const older = transport.last;
    older.started({ readOnly: true, zxid: 9, sessionId: 0 }).flush();
    submit(read('/a'), 'again');
    clock.advance(100);
    expect([older.isClosed, older.requests]).toEqual([true, []]);
    expect(core.lastConnectionFailure).toContain('the client has already seen zxid 10');
    expect(transport.last).not.toBe(older);
    transport.last.started({ ...readOnly, sessionId: 0 }).flush();
    clock.runDeferred();
    transport.last.answer(transport.last.requests[0], 10).flush();
    expect(answers).toEqual(['read:0@10', 'again:0@10']);
  });

  test('is abandoned after a delay so that the client can look for a replica with a leader', () => {
    const { transport, clock } = setUp({ allowReadOnly: true });
    transport.last.started(readOnly).flush();
    for (let passedMs = 0; passedMs < 2_000; passedMs += 100) {
      clock.advance(100);
      transport.last.pong(10, 0).flush();
    }
    expect(transport.connections).toHaveLength(1);
    clock.advance(1_500);
    expect(transport.connections.length).toBeGreaterThan(1);
  });
});

test.each([
  [{}, 1_500],
  [{ silenceMsMax: 1_800 }, 1_800],
])('with the options %j, a replica that suddenly falls silent is left %i ms after the ping', (options, limitMs) => {
  const { transport, clock, connect } = setUp(options);
  connect();
  const replica = transport.last;
  const awaitPing = (): void => {
    for (const count = replica.pings.length; replica.pings.length === count;) clock.advance(10);
  };
  awaitPing();
  replica.pong(10, 0).flush();
  awaitPing();
  clock.advance(limitMs - 50);
  expect(transport.connections).toHaveLength(1);
  clock.advance(100);
  expect(transport.connections).toHaveLength(2);
});

test('a rejected credential closes the client with AUTH_FAILED', () => {
  const { transport, clock, submit, connect, states, answers } = setUp();
  connect();
  submit(set('/a'), 'a');
  submit(read('/b'), 'b');
  clock.runDeferred();
  transport.last.ended(ErrorCode.AUTHFAILED, 'a credential was refused').flush();
  clock.advance(5_000);
  expect(states).toEqual(['CONNECTED', 'AUTH_FAILED']);
  expect(answers).toEqual([`a:${ErrorCode.OUTCOMEUNKNOWN}@0`, `b:${ErrorCode.AUTHFAILED}@0`]);
  expect(transport.connections).toHaveLength(1);
});

describe('a login that was made in read-only mode', () => {
  const token = (byte: number) => ({ scheme: 'bearer', credential: Uint8Array.of(byte) });

  function throttled() {
    const context = setUp({ endpoints: ['a:1'] });
    const { transport, core, connect } = context;
    core.readOnlyLogins.onAccepted(token(1), true);
    connect();
    const refuse = (): void => void transport.last.answer(transport.last.requests[0], 11, undefined, ErrorCode.THROTTLEDOP).flush();
    const sent = (): unknown[] => transport.last.requests.map(({ operation }) => operation.type);
    return { ...context, refuse, sent };
  }

  test('holds all other requests while it is throttled, and is repeated on a new connection', () => {
    const { transport, clock, connect, states, submit, refuse, sent } = throttled();
    submit(set('/a'), 'a');
    clock.runDeferred();
    expect(sent()).toEqual(['addAuth']);
    const first = transport.last;
    refuse();
    clock.advance(500);
    connect();
    expect(transport.last).not.toBe(first);
    expect(sent()).toEqual(['addAuth']);
    transport.last.answer(transport.last.requests[0], 12).flush();
    clock.runDeferred();
    expect(sent()).toEqual(['addAuth', 'setData']);
    expect(states).toEqual(['CONNECTED']);
  });

  test('does not keep the session from being closed', () => {
    const { clock, core, connect, refuse, sent } = throttled();
    core.close(() => undefined);
    refuse();
    clock.advance(500);
    connect();
    expect(sent()).toEqual(['close']);
  });

  test('is replaced by a later bearer token', () => {
    const { transport, core, connect } = setUp();
    core.readOnlyLogins.onAccepted(token(1), true);
    core.readOnlyLogins.onAccepted(token(2), true);
    connect();
    expect(transport.last.requests).toMatchObject([{ operation: { credential: token(2) } }]);
  });
});
