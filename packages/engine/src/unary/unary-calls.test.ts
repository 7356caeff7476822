import type { ReadCaller, Tree } from '@grove/tree';
import { ErrorCode, OperationField, toUnaryResponse, encodeOperation, encodeUtf8, type Operation } from '@grove/wire';
import { Admission } from '../admission/admission';
import { RequestMemory } from '../admission/request-memory';
import type { UnaryCall } from '../api';
import { Authenticator } from '../authentication/authenticator';
import { CallerIdentities } from '../authentication/caller';
import { defaultEngineOptions } from '../defaults';
import { FairScheduler } from '../fairness/fair-scheduler';
import type { EntryOwner, Forwarder } from '../log/forwarder';
import { READ_WORK_PER_TICK, ReadBudget } from '../reads/read-budget';
import { emptyResponse } from '../responses/empty-response';
import { SessionReports } from '../sessions/session-reports';
import { fakeContext } from '../testing/fake-context';
import { TrafficCounts } from '../traffic/traffic-counts';
import { TrafficSampler } from '../traffic/traffic-sampler';
import { UnaryCalls } from './unary-calls';
import { UnarySessions } from './unary-sessions';

interface Submitted {
  readonly requestId: number;
  readonly entry: Parameters<Forwarder['add']>[2];
  readonly operation: readonly number[];
}

function setUp(sessions: { sessionSecretMatches?: () => boolean; session?: () => undefined } = {}, isFresh = true) {
  const submitted: Submitted[] = [];
  const reads: (ReadCaller | undefined)[] = [];
  const forwarder = {
    pendingBytes: 0,
    add: (_owner: EntryOwner, requestId: number, entry: Submitted['entry'], buffer: Uint8Array, start: number, end: number) => {
      submitted.push({ requestId, entry, operation: [...buffer.subarray(start, end)] });
    },
  } as unknown as Forwarder;
  const tree = {
    appliedZxid: 50,
    featureLevel: 4,
    sessionCount: 0,
    requestIds: { remember: () => () => false, forgottenZxid: 0, heldBytes: 0, zxidOf: () => null },
    callers: { policy: null, principalOf: () => ({ isAdmitted: true, expiresAtMs: Infinity }) },
    sessionSecretMatches: () => true,
    session: () => ({ identities: [] }),
    read: (_buffer: Uint8Array, _start: number, _end: number, out: { code: number; answer: Uint8Array }, caller?: ReadCaller) => {
      reads.push(caller);
      out.answer = new Uint8Array(0);
    },
    ...sessions,
  } as unknown as Tree;
  const clock = { nowMs: 0 };
  const context = fakeContext({
    options: { identityWindow: 0 },
    clock: { nowMs: () => clock.nowMs },
    nonce: 1,
    tree,
    forwarder,
    barrier: { linearizable: () => undefined },
    pressure: { refused: 0, reason: '' },
    divergence: { isDiverged: false },
    lease: { wasValid: true, allowsLocalReads: () => isFresh },
    callers: new CallerIdentities(defaultEngineOptions),
    requestMemory: new RequestMemory(defaultEngineOptions.maxBacklogBytes),
  });
  const readBudget = new ReadBudget(context);
  const calls = new UnaryCalls(context);
  Object.assign(context, {
    readBudget,
    unary: calls,
    reports: new SessionReports(context),
    admission: new Admission(context),
    budget: { charge: () => null, responseBytesMaxOf: () => 0 },
    fairness: new FairScheduler(context),
    authenticator: new Authenticator(context),
    traffic: new TrafficCounts(context),
    trafficSampler: new TrafficSampler(context.clock),
  });
  const responses: { code: number; retryAfterMs: number }[] = [];
  const call = (operation: Operation, options: Partial<UnaryCall> = {}): void => {
    calls.call(
      {
        operation: encodeOperation(operation),
        sessionId: 0,
        sessionSecret: new Uint8Array(0),
        linearizable: false,
        minZxid: 0,
        ...options,
      },
      (bytes) => {
        const response = toUnaryResponse('delete', bytes);
        responses.push({ code: response?.code ?? NaN, retryAfterMs: response?.retryAfterMs ?? NaN });
      },
    );
  };
  return { calls, sessions: new UnarySessions(context), call, submitted, reads, answers: responses, clock, forwarder, readBudget };
}

const removal: Operation = { type: 'delete', path: '/a', version: null };
const requestId = new Uint8Array(16).fill(7);
const caller = { identities: ['ip:10.0.0.1'] };
const digest = (text: string) => ({ scheme: 'digest', credential: encodeUtf8(text) });

test("logs a write with its caller's hashed identities and its request ID", () => {
  const { call, submitted } = setUp();
  call(removal, { caller, credentials: [digest('ann:secret')], requestId, sessionId: 5 });
  expect(submitted).toHaveLength(1);
  const entry = submitted[0]?.entry;
  expect(entry).toMatchObject({ sessionId: 5, sequence: 0, requestId });
  expect(entry?.caller).toEqual(['ip:10.0.0.1', expect.stringMatching(/^digest:ann:[A-Za-z0-9+/]{27}=$/)]);
});

test('S45 resubmits a write with an unknown outcome if it has a request ID and its deadline has not passed; otherwise reports OUTCOMEUNKNOWN', () => {
  const { calls, call, submitted, answers, clock } = setUp();
  call(removal, { requestId, caller });
  call(removal);
  for (const { requestId: id } of [...submitted]) calls.pending.onOutcomeUnknown(id);
  expect(answers.map(({ code }) => code)).toEqual([ErrorCode.OUTCOMEUNKNOWN]);
  expect(submitted).toHaveLength(3);
  expect({ ...submitted[2], requestId: 0 }).toEqual({ ...submitted[0], requestId: 0 });
  calls.pending.onApplied(submitted[2]?.requestId ?? 0, 60, {
    disposition: 'applied',
    code: 0,
    answer: emptyResponse(60, OperationField.delete),
    repeated: false,
  });
  expect(answers).toHaveLength(2);
  expect(answers[1]?.code).toBe(0);
  // The original deadline also applies to the retry.
  call(removal, { requestId });
  clock.nowMs = 14_000;
  calls.pending.onOutcomeUnknown(submitted[3]?.requestId ?? 0);
  calls.sweep(15_000);
  expect(answers[2]?.code).toBe(ErrorCode.OUTCOMEUNKNOWN);
  // The outcome of forwarded writes is also unknown at shutdown.
  call(removal);
  calls.failAll();
  expect(answers[3]?.code).toBe(ErrorCode.OUTCOMEUNKNOWN);
});

test('rejects invalid or throttled calls before logging them', () => {
  const { call, submitted, answers, forwarder } = setUp();
  call(removal, { requestId: new Uint8Array(15) });
  call(removal, { credentials: [{ scheme: 'ip', credential: encodeUtf8('10.0.0.1') }] });
  call(removal, { credentials: [digest('no colon')] });
  call({ type: 'setData', path: '/a', data: new Uint8Array(defaultEngineOptions.maxDataBytes + 1), version: null });
  call({ type: 'close' });
  (forwarder as { pendingBytes: number }).pendingBytes = defaultEngineOptions.maxPendingBytes;
  call(removal);
  expect(answers.map(({ code }) => code)).toEqual([
    ErrorCode.BADARGUMENTS,
    ErrorCode.AUTHFAILED,
    ErrorCode.AUTHFAILED,
    ErrorCode.DATATOOLARGE,
    ErrorCode.UNIMPLEMENTED,
    ErrorCode.THROTTLEDOP,
  ]);
  expect(answers[5]?.retryAfterMs).toBeGreaterThan(0);
  expect(submitted).toEqual([]);
});

test("executes reads with the caller's identities", () => {
  const { call, reads } = setUp();
  call({ type: 'whoAmI' }, { caller });
  call({ type: 'getAcl', path: '/a' }, { sessionId: 5, minZxid: 1, credentials: [digest('ann:secret')] });
  expect(reads).toEqual([
    { sessionId: 0, identities: ['ip:10.0.0.1'] },
    { sessionId: 5, identities: [expect.stringMatching(/^digest:ann:/)] },
  ]);
});

test('a read waits for the leader if it has a session but no zxid, or if the replica is not caught up', () => {
  const read: Operation = { type: 'getData', path: '/a', watch: false };
  const inStep = setUp();
  inStep.call(read, { sessionId: 5 });
  expect(inStep.reads).toEqual([]);
  inStep.call(read, { sessionId: 5, minZxid: 50 });
  inStep.call(read);
  expect(inStep.reads).toHaveLength(2);
  const { calls, call, reads, answers, clock } = setUp({}, false);
  call(read);
  call(read, { minZxid: 50 });
  call(read, { allowReadOnly: true });
  expect(reads).toHaveLength(1);
  clock.nowMs = 2_000;
  calls.sweep(clock.nowMs);
  expect(answers.slice(1)).toEqual(Array(2).fill({ code: ErrorCode.CONNECTIONLOSS, retryAfterMs: 1_000 }));
});

test('accepts every operation except the stream-only ones', () => {
  const streamOnly = new Set<string>(['close', 'addAuth', 'addWatch', 'removeWatches', 'setWatches', 'checkWatches', 'sync']);
  for (const [name, field] of Object.entries(OperationField)) {
    const { calls, submitted, reads } = setUp();
    const operation = Uint8Array.of((field << 3) | 2 | 0x80, field >> 4, 0);
    const codes: number[] = [];
    if (name === 'sync') continue;
    calls.call({ operation, sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 }, (bytes) => {
      codes.push(toUnaryResponse('delete', bytes)?.code ?? NaN);
    });
    expect([name, submitted.length + reads.length]).toEqual([name, streamOnly.has(name) ? 0 : 1]);
    if (streamOnly.has(name)) expect(codes).toEqual([ErrorCode.UNIMPLEMENTED]);
  }
});

test('does not report an unknown session as expired if the replica cannot catch up', () => {
  const { calls, sessions, call, answers, clock } = setUp({ sessionSecretMatches: () => false, session: () => undefined });
  const codes: number[] = [];
  const credentials = { sessionId: 60, sessionSecret: new Uint8Array(16) };
  call({ type: 'getData', path: '/a', watch: false }, credentials);
  sessions.keepAlive(credentials, (result) => void codes.push(result.ok ? 0 : result.code));
  sessions.closeSession(credentials, (result) => void codes.push(result.ok ? 0 : result.code));
  clock.nowMs = 60_000;
  calls.sweep(clock.nowMs);
  expect(answers.map(({ code }) => code)).toEqual([ErrorCode.OPERATIONTIMEOUT]);
  expect(codes).toEqual([ErrorCode.OPERATIONTIMEOUT, ErrorCode.OPERATIONTIMEOUT]);
});

test('P11 a queued read fails exactly once if the replica stops serving or the read times out', () => {
  const { calls, call, reads, answers, clock, readBudget } = setUp();
  const read: Operation = { type: 'getData', path: '/a', watch: false };
  readBudget.spend(READ_WORK_PER_TICK);
  call(read);
  expect(answers).toEqual([]);
  calls.failAll();
  expect(answers.map(({ code }) => code)).toEqual([ErrorCode.OPERATIONTIMEOUT]);
  call(read);
  clock.nowMs = 15_000;
  calls.sweep(clock.nowMs);
  expect(answers.map(({ code }) => code)).toEqual([ErrorCode.OPERATIONTIMEOUT, ErrorCode.OPERATIONTIMEOUT]);
  call(read);
  readBudget.end();
  expect(reads).toHaveLength(1);
  expect(answers).toHaveLength(3);
});
