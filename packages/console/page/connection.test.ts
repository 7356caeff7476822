import type * as Connection from './connection';

/** Replace the Preact hooks with an empty mock, because these tests render no components. */
jest.mock('preact/hooks', () => ({}));
const { recordConsoleResponse, recordResponse, connection, recordFailure, watchResumed, watchInterrupted, watchEnded } =
  jest.requireActual<typeof Connection>('./connection');

beforeEach(() => {
  jest.useFakeTimers();
  connection.set({ replica: 'a:1', errorMessage: '', isConsoleGone: false, lost: '' });
});
afterEach(() => jest.useRealTimers());

const watch = {};

test('a successful read does not clear the error while a watch is interrupted', () => {
  watchInterrupted(watch, 'no leader');
  recordResponse('b:1');
  expect(connection.get()).toMatchObject({ replica: 'a:1', errorMessage: 'no leader' });
  watchResumed(watch);
  expect(connection.get()).toMatchObject({ replica: 'b:1', errorMessage: '', lost: 'a:1' });
});

test('a canceled watch does not keep the connection in the error state', () => {
  watchInterrupted(watch, 'no leader');
  watchEnded(watch);
  recordResponse('a:1');
  expect(connection.get().errorMessage).toBe('');
});

test('keeps reporting an unreachable console server as the error until that server responds again', () => {
  recordFailure('cannot reach the console server', true);
  watchInterrupted(watch, 'the response was interrupted');
  expect(connection.get()).toMatchObject({ errorMessage: 'cannot reach the console server', isConsoleGone: true });
  recordConsoleResponse();
  recordResponse('a:1');
  expect(connection.get().isConsoleGone).toBe(false);
  watchResumed(watch);
  expect(connection.get().errorMessage).toBe('');
});
