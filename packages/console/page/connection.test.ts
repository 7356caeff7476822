import { answeredBy, connection, troubled, watchBegan, watchBroke, watchEnded } from './connection';

/** These tests render nothing, so the hooks are not needed. */
jest.mock('preact/hooks', () => ({}));

beforeEach(() => {
  jest.useFakeTimers();
  connection.set({ replica: 'a:1', trouble: '', isConsoleGone: false, lost: '' });
});
afterEach(() => jest.useRealTimers());

const watch = {};

test('a successful read does not clear the error while a watch is interrupted', () => {
  watchBroke(watch, 'no leader');
  answeredBy('b:1');
  expect(connection.get()).toMatchObject({ replica: 'a:1', trouble: 'no leader' });
  watchBegan(watch);
  expect(connection.get()).toMatchObject({ replica: 'b:1', trouble: '', lost: 'a:1' });
});

test('a canceled watch does not keep the connection in the error state', () => {
  watchBroke(watch, 'no leader');
  watchEnded(watch);
  answeredBy('a:1');
  expect(connection.get().trouble).toBe('');
});

test('reports the console server as the cause until it responds again', () => {
  troubled('cannot reach the console server', true);
  watchBroke(watch, 'the response was interrupted');
  expect(connection.get()).toMatchObject({ trouble: 'cannot reach the console server', isConsoleGone: true });
  answeredBy('a:1');
  expect(connection.get().isConsoleGone).toBe(false);
  watchBegan(watch);
  expect(connection.get().trouble).toBe('');
});
