import { ErrorCode, decodeWatchResponse, encodeOperation, encodeUtf8, type MultiPart, type WatchResponse } from '@grove/wire';
import { TestClient, create } from './testing/test-client';
import { TestCluster } from './testing/test-cluster';

function followerOf(testCluster: TestCluster): number {
  const leader = testCluster.untilLeader();
  return testCluster.replicas.find(({ id, engine }) => id !== leader && engine !== null)?.id ?? 0;
}

const data = (length: number): string => 'x'.repeat(length);

describe('a cluster of engines', () => {
  test('bootstraps from empty data directories, accepts writes on any replica, and returns the same data everywhere', () => {
    const testCluster = TestCluster.started();
    for (const replica of [1, 2, 3]) {
      const client = new TestClient(testCluster).open(replica);
      expect(client.do(create(`/from-${replica}`, 'x')).code).toBe(0);
    }
    testCluster.untilConverged();
    for (const replica of [1, 2, 3]) {
      const client = new TestClient(testCluster).open(replica);
      for (const other of [1, 2, 3]) {
        const response = client.do({ type: 'getData', path: `/from-${other}`, watch: false });
        expect(response.result?.type === 'getData' && response.result.data[0]).toBe('x'.charCodeAt(0));
      }
    }
    testCluster.assertHealthy();
  });

  test('a new cluster elects a leader without waiting for an election timeout', () => {
    for (let seed = 1; seed <= 20; seed += 1) {
      const testCluster = new TestCluster(3, {}, seed);
      const startedMs = testCluster.clock.nowMs;
      testCluster.start();
      testCluster.untilReady();
      // Startup did not wait for an election timeout, which is at least 300 ms.
      expect(testCluster.clock.nowMs - startedMs).toBeLessThan(250);
    }
  });

  test('a replica that lost its configuration rejoins as a new member instead of voting with an empty log', () => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).open(2);
    for (let at = 0; at < 10; at += 1) expect(client.do(create(`/n${at}`)).code).toBe(0);
    const lost = testCluster.replica(1);
    const before = testCluster
      .replica(2)
      .engine?.status()
      .config.members.find(({ id }) => id === 1)?.incarnation;
    lost.crash();
    const key = Uint8Array.from('m/initial-config', (character) => character.charCodeAt(0));
    expect(lost.log.flipByte(key, 5)).toBe(true);
    lost.start();
    testCluster.clock.until(
      () =>
        lost.engine?.status().role === 'follower' &&
        testCluster.replicas.every(({ engine }) => engine?.status().config.members.every(({ voter }) => voter)),
    );
    testCluster.untilConverged();
    expect(
      testCluster
        .replica(2)
        .engine?.status()
        .config.members.find(({ id }) => id === 1)?.incarnation,
    ).not.toBe(before);
    testCluster.assertHealthy();
  });

  test('a single replica works as a cluster', () => {
    const testCluster = TestCluster.started(1);
    const client = new TestClient(testCluster).open(1);
    expect(client.do(create('/a')).code).toBe(0);
    testCluster.replica(1).crash();
    testCluster.replica(1).start();
    testCluster.untilReady();
    expect(new TestClient(testCluster).open(1).do({ type: 'exists', path: '/a', watch: false }).code).toBe(0);
  });

  test('P2: pipelined requests are answered in order, and a read sees an earlier write', () => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).opened(followerOf(testCluster));
    const ids: number[] = [];
    ids.push(client.add(create('/n', '0')));
    for (let at = 1; at <= 50; at += 1) {
      ids.push(client.add({ type: 'setData', path: '/n', data: encodeUtf8(String(at)), version: null }));
      ids.push(client.add({ type: 'getData', path: '/n', watch: false }));
    }
    client.flush();
    client.responseTo(ids[ids.length - 1] ?? 0);
    expect(client.answers.map(({ id }) => id)).toEqual(ids);
    const read = client.answers.flatMap(({ result }) => (result?.type === 'getData' ? [String.fromCharCode(...result.data)] : []));
    expect(read).toEqual(Array.from({ length: 50 }, (_, at) => String(at + 1)));
    const zxids = client.answers.map(({ zxid }) => zxid);
    expect(zxids.toSorted((a, b) => a - b)).toEqual(zxids);
  });

  test.each([
    ['of the current frame', false],
    ['of the frames received before the session started', true],
  ])('P2: a frame received during a send is processed after the rest %s', (_name, isEarly) => {
    const testCluster = TestCluster.started(1);
    const writer = new TestClient(testCluster).open(1);
    // This znode is so large that reading it makes the engine send a response frame before the engine has finished processing the request
    // frame.
    expect(writer.do({ type: 'create', path: '/large', data: new Uint8Array(600_000), kind: 'persistent', sequential: false }).code).toBe(
      0,
    );
    const inner: { client?: TestClient } = {};
    let isSubmitted = false;
    const stream = testCluster.replica(1).engine?.openStream({
      send: (frame) => {
        inner.client?.see(frame);
        if (isSubmitted || inner.client?.answers.length !== 1) return;
        isSubmitted = true;
        ids.push(client.add(create('/inner')), client.add({ type: 'exists', path: '/outer', watch: false }));
        stream?.drained?.();
        client.flush();
      },
      backlogBytes: () => 0,
      end: () => undefined,
    });
    if (stream === undefined) throw new Error('no engine');
    const client = new TestClient(testCluster).openOver(stream);
    inner.client = client;
    if (!isEarly) testCluster.clock.until(() => client.sessionId > 0);
    const ids = [
      client.add({ type: 'getData', path: '/large', watch: false }),
      client.add(create('/outer')),
      client.add({ type: 'exists', path: '/inner', watch: false }),
    ];
    client.flush();
    ids.push(client.add({ type: 'exists', path: '/outer', watch: false }));
    client.flush();
    testCluster.clock.until(() => client.answers.length === 6);
    expect(client.answers.map(({ id }) => id)).toEqual(ids);
    expect(client.answers.map(({ code }) => code)).toEqual([0, 0, ErrorCode.NONODE, 0, 0, 0]);
    testCluster.assertHealthy();
  });

  test('P2: a frame or a drain signal that arrives during a setWatches replay is processed after the replay ends', () => {
    const testCluster = TestCluster.started(1);
    const writer = new TestClient(testCluster).open(1);
    const { zxid } = writer.do(create('/many'));
    // The events for these znodes span several frames.
    const parts = Array.from({ length: 700 }, (_, at) => ({ ...create(`/many/${data(1_000)}${at}`), type: 'create' }) as MultiPart);
    expect(writer.do({ type: 'multi', parts }).code).toBe(0);
    const inner: { client?: TestClient; id: number } = { id: 0 };
    const stream = testCluster.replica(1).engine?.openStream({
      send: (frame) => {
        inner.client?.see(frame);
        if (inner.id > 0 || inner.client?.events.length === 0) return;
        inner.id = client.add({ type: 'exists', path: '/many', watch: false });
        stream?.drained?.();
        client.flush();
      },
      backlogBytes: () => 0,
      end: () => undefined,
    });
    if (stream === undefined) throw new Error('no engine');
    const client = new TestClient(testCluster).openOver(stream);
    inner.client = client;
    const lists = { dataPaths: [], existsPaths: [], childPaths: [], persistentPaths: [], persistentRecursivePaths: ['/many'] };
    const ids = [client.add({ type: 'setWatches', relativeZxid: zxid, ...lists }), client.add({ type: 'exists', path: '/', watch: false })];
    client.flush();
    testCluster.clock.until(() => client.answers.length === 3);
    expect(client.events).toHaveLength(parts.length);
    expect(client.answers.map(({ id, code }) => [id, code])).toEqual([...ids, inner.id].map((id) => [id, 0]));
  });

  test('P6: a watch event precedes the response that shows the new state', () => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).open(2);
    client.do(create('/w'));
    client.do({ type: 'getData', path: '/w', watch: true });
    client.do({ type: 'addWatch', path: '/', mode: 'persistentRecursive' });
    client.received.length = 0;
    const set = client.do({ type: 'setData', path: '/w', data: encodeUtf8('new'), version: 0 });
    // As in ZooKeeper, the session gets one event even though two of its watches match.
    expect(client.received).toEqual(['dataChanged /w', `answer ${set.id}`]);
    expect(client.events.every(({ zxid }) => zxid === set.zxid)).toBe(true);
  });

  test('P8, P10: writes in flight when the leader crashes are applied once, without an error for the client', () => {
    const testCluster = TestCluster.started();
    const leader = testCluster.untilLeader();
    const client = new TestClient(testCluster).opened(followerOf(testCluster), 10_000);
    client.do(create('/q'));
    for (let at = 0; at < 200; at += 1) client.add(create('/q/n-', '', 'persistent', true));
    client.flush();
    testCluster.clock.run(0.35);
    const killedMs = testCluster.clock.nowMs;
    testCluster.replica(leader).crash();
    const first = client.answers.length;
    testCluster.clock.until(() => client.answers.length > first);
    expect(testCluster.clock.nowMs - killedMs).toBeLessThan(150);
    testCluster.clock.until(() => client.answers.length === 201);
    const paths = client.answers.flatMap(({ result }) => (result?.type === 'create' ? [result.path] : [])).slice(1);
    expect(paths).toEqual(Array.from({ length: 200 }, (_, at) => `/q/n-${String(at).padStart(10, '0')}`));
    testCluster.assertHealthy();
    testCluster.replica(leader).start();
    testCluster.untilReady();
    testCluster.untilConverged();
  });

  test('S33: sessions that only ping or read on a follower survive a leader change; an inactive session expires and its ephemeral znodes are deleted', () => {
    const testCluster = TestCluster.started();
    const leader = testCluster.untilLeader();
    const follower = followerOf(testCluster);
    const alive = new TestClient(testCluster).open(follower, 4000);
    const reads = new TestClient(testCluster).open(follower, 4000);
    const silent = new TestClient(testCluster).open(follower, 4000);
    alive.do(create('/alive', '', 'ephemeral'));
    reads.do(create('/reads', '', 'ephemeral'));
    silent.do(create('/silent', '', 'ephemeral'));
    for (let at = 0; at < 6; at += 1) {
      alive.ping();
      expect(reads.do({ type: 'exists', path: '/reads', watch: false }).code).toBe(0);
      if (at === 2) {
        testCluster.replica(leader).crash();
        testCluster.clock.until(() => testCluster.leader !== undefined);
      }
      testCluster.clock.run(1300);
    }
    expect([alive.ended, reads.ended]).toEqual([null, null]);
    expect(alive.confirmedMsAgo).toBeGreaterThanOrEqual(0);
    expect(alive.confirmedMsAgo).toBeLessThan(1300 + 400);
    expect(alive.do({ type: 'exists', path: '/alive', watch: false }).code).toBe(0);
    expect(alive.do({ type: 'exists', path: '/silent', watch: false }).code).toBe(ErrorCode.NONODE);
    expect(silent.ended?.code).toBe(ErrorCode.SESSIONEXPIRED);
    testCluster.assertHealthy();
  });

  test('S60, P4: a write retried after moving to another replica gets the original response, and the old stream ends with SESSIONMOVED', () => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).open(1);
    const first = client.do(create('/s-', '', 'persistent', true), { sequence: 1 });
    const old = new TestClient(testCluster);
    Object.assign(old, { sessionId: client.sessionId, secret: client.secret, lastZxid: client.lastZxid });
    old.attach(2);
    // The session's previous replica learns that the session has moved when it applies the attach entry.
    testCluster.clock.until(() => old.received.includes('started') && client.ended !== null);
    expect(client.ended?.code).toBe(ErrorCode.SESSIONMOVED);
    expect(old.lastSequence).toBe(1);
    const again = old.do(create('/s-', '', 'persistent', true), { sequence: 1 });
    expect(again.zxid).toBe(first.zxid);
    expect(again.result).toEqual(first.result);
    expect(old.do({ type: 'getChildren', path: '/', watch: false }).result).toMatchObject({
      children: expect.arrayContaining(['s-0000000000']) as unknown,
    });
    const gap = old.do(create('/gap'), { sequence: 5 });
    expect(gap.code).toBe(ErrorCode.GAP);
  });

  test('a write rejected at admission and retried on another replica gets the original error and zxid', () => {
    const testCluster = TestCluster.started(3, { maxPendingBytes: 1 });
    const client = new TestClient(testCluster).opened(1);
    client.add(create('/taken'), { sequence: 1 });
    const first = client.do(create('/refused'), { sequence: 2 });
    expect(first.code).toBe(ErrorCode.THROTTLEDOP);
    const old = new TestClient(testCluster);
    Object.assign(old, { sessionId: client.sessionId, secret: client.secret, lastZxid: client.lastZxid });
    old.attach(2);
    testCluster.clock.until(() => old.received.includes('started'));
    expect(old.do(create('/refused'), { sequence: 2 })).toMatchObject({ code: ErrorCode.THROTTLEDOP, zxid: first.zxid });
  });

  test('rejects a wrong secret, an unknown session and a future zxid with the corresponding error codes', () => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).opened(1);
    const thief = new TestClient(testCluster);
    Object.assign(thief, { sessionId: client.sessionId, secret: new Uint8Array(16) });
    thief.attach(2);
    testCluster.clock.until(() => thief.ended !== null);
    expect(thief.ended?.code).toBe(ErrorCode.SESSIONEXPIRED);
    const unknownClient = new TestClient(testCluster);
    Object.assign(unknownClient, { sessionId: 999_999, secret: new Uint8Array(16) });
    unknownClient.attach(2);
    testCluster.clock.until(() => unknownClient.ended !== null);
    expect(unknownClient.ended?.code).toBe(ErrorCode.SESSIONEXPIRED);
    const aheadClient = new TestClient(testCluster);
    Object.assign(aheadClient, { sessionId: client.sessionId, secret: client.secret });
    aheadClient.attach(2, 1_000_000);
    testCluster.clock.until(() => aheadClient.ended !== null);
    expect(aheadClient.ended?.code).toBe(ErrorCode.BADARGUMENTS);
    expect(client.ended).toBeNull();
  });

  test('a malformed frame ends only its own stream, with MARSHALLINGERROR', () => {
    const testCluster = TestCluster.started();
    const sent: Uint8Array[] = [];
    const stream = testCluster
      .replica(1)
      .engine?.openStream({ send: (frame) => sent.push(frame), backlogBytes: () => 0, end: () => undefined });
    stream?.receive(Uint8Array.from([0xff, 0xff, 0xff, 0xff, 0xff]));
    expect(sent.length).toBe(1);
    expect(new TestClient(testCluster).open(1).do(create('/fine')).code).toBe(0);
    testCluster.assertHealthy();
  });

  test('closing a session returns a response, deletes its ephemeral znodes and ends its stream', () => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).open(1);
    client.do(create('/e', '', 'ephemeral'));
    const close = client.add({ type: 'close' });
    client.flush();
    expect(client.responseTo(close).code).toBe(0);
    testCluster.clock.until(() => client.ended !== null);
    expect(client.ended?.code).toBe(0);
    expect(new TestClient(testCluster).open(1).do({ type: 'exists', path: '/e', watch: false }).code).toBe(ErrorCode.NONODE);
  });

  test('P9: a linearizable read on a partitioned follower waits until the follower has caught up', () => {
    const testCluster = TestCluster.started();
    const leader = testCluster.untilLeader();
    const follower = followerOf(testCluster);
    const other = [1, 2, 3].find((id) => id !== leader && id !== follower) ?? 0;
    const writer = new TestClient(testCluster).open(leader);
    const reader = new TestClient(testCluster).open(follower, 40_000);
    writer.do(create('/r', 'old'));
    testCluster.untilConverged();
    testCluster.partition(follower, leader);
    testCluster.partition(follower, other);
    testCluster.clock.run(1);
    expect(writer.do({ type: 'setData', path: '/r', data: encodeUtf8('new'), version: null }).code).toBe(0);
    const id = reader.add({ type: 'getData', path: '/r', watch: false }, { linearizable: true });
    reader.flush();
    testCluster.clock.run(1000);
    expect(reader.answers.some((answer) => answer.id === id)).toBe(false);
    testCluster.heal();
    const response = reader.responseTo(id);
    expect(response.result?.type === 'getData' && String.fromCharCode(...response.result.data)).toBe('new');
  });

  test('P5: every acknowledged write survives a simultaneous power loss of all replicas', () => {
    for (let seed = 1; seed <= 20; seed += 1) {
      const testCluster = TestCluster.started(3, {}, seed);
      const client = new TestClient(testCluster).opened(1 + (seed % 3), 40_000);
      for (let at = 0; at < 300; at += 1) {
        client.add(create(`/n${at}`, 'v'));
        if (at % 7 === 0) client.flush();
        if (at % 7 === 0) testCluster.clock.run(0.2);
      }
      client.flush();
      testCluster.clock.run(testCluster.random() * 3);
      const acknowledged = client.answers.filter(({ code }) => code === 0).length;
      for (const replica of testCluster.replicas) replica.crash();
      testCluster.start();
      testCluster.untilReady();
      testCluster.untilConverged();
      const reader = new TestClient(testCluster).open(2);
      const missing: number[] = [];
      for (let at = 0; at < acknowledged; at += 1) {
        if (reader.do({ type: 'exists', path: `/n${at}`, watch: false }).code !== 0) missing.push(at);
      }
      expect(missing).toEqual([]);
      testCluster.assertHealthy();
    }
  });

  test('S04 S05 a replica that was down while the log was compacted catches up from a snapshot', () => {
    const testCluster = TestCluster.started(3, { snapshotEveryEntries: 300, logKeepEntries: 50 });
    const down = followerOf(testCluster);
    testCluster.replica(down).crash();
    const client = new TestClient(testCluster).open(testCluster.untilLeader(), 40_000);
    for (let at = 0; at < 1500; at += 1) {
      client.add(create(`/n${at}`, 'v'));
      if (at % 20 === 19) {
        client.flush();
        client.responseTo(client.nextId - 1);
      }
    }
    testCluster.replica(down).start();
    testCluster.clock.until(() => testCluster.replica(down).engine?.status().ready === true);
    testCluster.untilConverged();
    expect(testCluster.replica(down).logLines.some((line) => line.includes('installed a snapshot from the leader'))).toBe(true);
    expect(new TestClient(testCluster).open(down).do({ type: 'exists', path: '/n1499', watch: false }).code).toBe(0);
    testCluster.replica(down).crash();
    testCluster.replica(down).start();
    testCluster.clock.until(() => testCluster.replica(down).engine?.status().ready === true);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test('a replica that lost its data directory rejoins as a learner and is promoted to voter', () => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).open(testCluster.untilLeader(), 40_000);
    client.do(create('/kept'));
    const lost = followerOf(testCluster);
    testCluster.replica(lost).crash();
    const fresh = new TestCluster(3).replica(lost);
    Object.assign(testCluster.replica(lost), {
      log: freshStore(testCluster, 'log', fresh),
      snapshots: freshStore(testCluster, 'snapshots', fresh),
      tailMarker: freshStore(testCluster, 'tailMarker', fresh),
    });
    testCluster.replica(lost).start();
    testCluster.clock.until(() => {
      const members = testCluster.leader?.engine?.status().config.members ?? [];
      return testCluster.replica(lost).engine?.status().ready === true && members.length === 3 && members.every(({ voter }) => voter);
    });
    testCluster.untilConverged();
    expect(new TestClient(testCluster).open(lost).do({ type: 'exists', path: '/kept', watch: false }).code).toBe(0);
    testCluster.assertHealthy();
  });

  test('unary calls support writes, error codes, sessions and reads at a zxid', () => {
    const testCluster = TestCluster.started();
    const engine = testCluster.replica(followerOf(testCluster)).engine;
    if (engine === null || engine === undefined) throw new Error('no engine');
    const call = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };
    const responses: Uint8Array[] = [];
    engine.call({ ...call, operation: encodeOperation(create('/u')) }, (response) => responses.push(response));
    engine.call({ ...call, operation: encodeOperation({ type: 'exists', path: '/nope', watch: false }), linearizable: true }, (response) =>
      responses.push(response),
    );
    testCluster.clock.until(() => responses.length === 2);
    const sessions: number[] = [];
    let secret: Uint8Array = new Uint8Array(0);
    engine.openSession(4000, (result) => {
      if (result.ok) {
        sessions.push(result.value.sessionId);
        secret = result.value.sessionSecret;
      }
    });
    testCluster.clock.until(() => sessions.length === 1);
    let confirmed = -1;
    engine.keepAlive({ sessionId: sessions[0] ?? 0, sessionSecret: secret }, (result) => {
      confirmed = result.ok ? result.value.confirmedMsAgo : -2;
    });
    testCluster.clock.until(() => confirmed !== -1);
    expect(confirmed).toBeGreaterThanOrEqual(0);
    let code = 0;
    engine.keepAlive({ sessionId: sessions[0] ?? 0, sessionSecret: new Uint8Array(16) }, (result) => {
      code = result.ok ? 0 : result.code;
    });
    expect(code).toBe(ErrorCode.SESSIONEXPIRED);
    engine.call(
      { ...call, sessionId: sessions[0] ?? 0, sessionSecret: secret, operation: encodeOperation(create('/u/e', '', 'ephemeral')) },
      (response) => responses.push(response),
    );
    testCluster.clock.until(() => responses.length === 3);
    let closed = false;
    engine.closeSession({ sessionId: sessions[0] ?? 0, sessionSecret: secret }, (result) => {
      closed = result.ok;
    });
    testCluster.clock.until(() => closed);
    expect(
      new TestClient(testCluster).open(1).do({ type: 'getChildren', path: '/u', watch: false }, { linearizable: true }).result,
    ).toMatchObject({ children: [] });
  });

  test('P7: a Watch stream delivers every change once and in order, even when resumed from a cursor on another replica', () => {
    const testCluster = TestCluster.started();
    const responses: WatchResponse[] = [];
    const watch = (replica: number, startCursor: Uint8Array): { cancel(): void } => {
      const engine = testCluster.replica(replica).engine;
      if (engine === null || engine === undefined) throw new Error('no engine');
      return engine.openWatch(
        { path: '/t', recursive: true, startCursor, types: [], minZxid: 0 },
        {
          send: (bytes) => {
            const response = decodeWatchResponse(bytes);
            if (response !== null) responses.push(response);
          },
          backlogBytes: () => 0,
          end: () => undefined,
        },
      );
    };
    const client = new TestClient(testCluster).open(1, 40_000);
    client.do(create('/t'));
    const stream = watch(1, new Uint8Array(0));
    const expected: string[] = [];
    for (let at = 0; at < 100; at += 1) {
      client.do(create(`/t/${at}`));
      expected.push(`/t/${at}`);
      if (at === 50) stream.cancel();
    }
    const cursor = responses[responses.length - 1]?.cursor ?? new Uint8Array(0);
    watch(3, cursor);
    testCluster.clock.until(() => responses.flatMap(({ events }) => events).length >= 100);
    expect(responses.flatMap(({ events }) => events.map(({ path }) => path))).toEqual(expected);
    // A response's zxid is at least the zxid of its last event.
    for (const { events, zxid } of responses) expect(zxid).toBeGreaterThanOrEqual(events[events.length - 1]?.zxid ?? 0);
  });

  test('rejects a Watch stream from a zxid that the cluster has not reached', () => {
    const testCluster = TestCluster.started();
    const ends: number[] = [];
    testCluster
      .replica(2)
      .engine?.openWatch(
        { path: '/', recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 1_000_000 },
        { send: () => undefined, backlogBytes: () => 0, end: (code) => ends.push(code) },
      );
    testCluster.clock.until(() => ends.length > 0);
    expect(ends).toEqual([ErrorCode.BADARGUMENTS]);
  });

  test('disconnects a client that never acknowledges responses, so that stored responses cannot fill the replicated state', () => {
    const testCluster = TestCluster.started(1);
    const client = new TestClient(testCluster).opened(1, 40_000);
    client.do(create('/n'));
    for (let sent = 0; sent < 60_000 && client.ended === null; sent += 5000) {
      for (let at = 0; at < 5000; at += 1) client.add({ type: 'setData', path: '/n', data: new Uint8Array(0), version: null });
      client.flush();
      const last = client.nextId - 1;
      testCluster.clock.until(() => client.ended !== null || client.answers[client.answers.length - 1]?.id === last);
    }
    expect(client.ended?.code).toBe(ErrorCode.THROTTLEDOP);
    expect(client.answers.length).toBeGreaterThan(50_000);
    testCluster.assertHealthy();
  });

  test('a leader transfers leadership on graceful shutdown, so no request fails and no session is lost', () => {
    const testCluster = TestCluster.started();
    const leader = testCluster.untilLeader();
    const client = new TestClient(testCluster).opened(followerOf(testCluster), 10_000);
    let stopped = false;
    testCluster.replica(leader).engine?.stop(() => {
      stopped = true;
    });
    for (let at = 0; at < 50; at += 1) client.add(create(`/h${at}`));
    client.flush();
    testCluster.clock.until(() => client.answers.length === 50 && stopped);
    expect(client.answers.every(({ code }) => code === 0)).toBe(true);
    expect(testCluster.replicas.find(({ id, engine }) => id !== leader && engine?.status().role === 'leader')).toBeDefined();
  });

  test('a graceful shutdown updates the tail marker after the last log write, and closes each store after its last write', () => {
    const testCluster = TestCluster.started(1);
    const { log, tailMarker, snapshots, engine } = testCluster.replica(1);
    const client = new TestClient(testCluster).opened(1, 40_000);
    const done: string[] = [];
    const batch = log.batch.bind(log);
    log.batch = (ops, sync, callback) => {
      batch(ops, sync, (error) => {
        done.push('log written');
        callback(error);
      });
    };
    const write = tailMarker.write.bind(tailMarker);
    tailMarker.write = (content, sync, callback) => {
      write(content, sync, (error) => {
        done.push(sync ? 'tailMarker on disk' : 'tailMarker written');
        callback(error);
      });
    };
    for (const [name, part] of Object.entries({ log, tailMarker, snapshots })) {
      const close = part.close.bind(part);
      part.close = (callback) => {
        close((error) => {
          done.push(`${name} closed`);
          callback(error);
        });
      };
    }
    client.add(create('/last'));
    client.flush();
    let stopped = false;
    // Stop while the write is still in flight to the disk.
    testCluster.clock.run(0.1);
    expect(done).toEqual([]);
    engine?.stop(() => {
      stopped = true;
    });
    testCluster.clock.until(() => stopped);
    expect(done.filter((step) => step !== 'tailMarker written')).toEqual([
      'log written',
      // The second log write records the commit index.
      'log written',
      'log closed',
      'tailMarker on disk',
      'snapshots closed',
      'tailMarker closed',
    ]);
  });
});

function freshStore(
  testCluster: TestCluster,
  part: 'log' | 'snapshots' | 'tailMarker',
  from: { log: unknown; snapshots: unknown; tailMarker: unknown },
): unknown {
  // Make the new, empty store use the existing cluster's options, including the cluster's clock.
  const store = from[part] as { options: unknown };
  const old = testCluster.replicas[0]?.[part] as unknown as { options: unknown };
  store.options = old.options;
  return store;
}
