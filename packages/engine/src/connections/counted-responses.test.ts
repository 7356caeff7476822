import { ErrorCode, OperationField, encodeResponse } from '@grove/wire';
import type { EngineObserver } from '../ports';
import { fakeContext } from '../testing/fake-context';
import { CountedResponses } from './counted-responses';

const { getData, setData, exists } = OperationField;

function counted() {
  const seen = { nowMs: 0, starts: [] as number[], results: [] as number[][], latencies: [] as number[][] };
  const observe: Partial<EngineObserver> = {
    sessionStarted: (_, code) => void seen.starts.push(code),
    sessionRequestEnded: (_, field, code) => void seen.results.push([field, code]),
    sessionReadsAnswered: (count, ms) => void seen.latencies.push([count, ms]),
  };
  return { seen, responses: new CountedResponses(fakeContext({ host: { observe }, nowMs: () => seen.nowMs }), undefined) };
}

test('matches each result with its operation while the pipeline deepens', () => {
  const { seen, responses } = counted();
  const expected = Array.from({ length: 300 }, (_, n) => [16 + (n % 31), n % 3 === 0 ? ErrorCode.NOAUTH : ErrorCode.OK] as const);
  const respond = (): void => {
    const id = seen.results.length;
    responses.answer(id, encodeResponse({ zxid: id ** 5, code: expected[id]?.[1] ?? 0 }));
  };
  for (const [n, [field]] of expected.entries()) {
    responses.expect(field);
    if (n % 3 !== 1) respond();
  }
  while (seen.results.length < expected.length) respond();
  expect(seen.results).toEqual(expected);
});

test('times a read until its frame is taken, and counts the reads that overlap it', () => {
  const { seen, responses } = counted();
  for (const field of [setData, getData, exists]) responses.expect(field);
  responses.failure(1, 1, ErrorCode.BADVERSION, '', 0);
  responses.take();
  for (const id of [2, 3]) responses.failure(id, 1, ErrorCode.NONODE, '', 0);
  seen.nowMs = 7;
  responses.take();
  seen.nowMs = 1_000;
  responses.expect(getData);
  responses.failure(4, 1, ErrorCode.NONODE, '', 0);
  seen.nowMs = 1_002;
  responses.take();
  expect(seen.latencies).toEqual([
    [2, 7],
    [1, 2],
  ]);
});

test('a refused session and its unanswered requests fail once, with the reason', () => {
  const { seen, responses } = counted();
  responses.expect(getData);
  responses.ended(ErrorCode.AUTHFAILED, '');
  responses.take();
  responses.abandon(ErrorCode.CONNECTIONLOSS);
  expect(seen).toMatchObject({ starts: [ErrorCode.AUTHFAILED], results: [[getData, ErrorCode.AUTHFAILED]], latencies: [] });
});
