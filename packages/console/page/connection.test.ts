import { answeredBy, connection, troubled, watchBegan, watchBroke, watchEnded } from './connection';

/** These tests render nothing, so the hooks are not needed. */
jest.mock('preact/hooks', () => ({}));

beforeEach(() => {
  jest.useFakeTimers();
  connection.set({ replica: 'a:1', trouble: '', isConsoleGone: false, lost: '' });
});
afterEach(() => jest.useRealTimers());

const watch = {};

test('a replica that answers reads does not make good that nobody tells of changes', () => {
  watchBroke(watch, 'no leader');
  answeredBy('b:1');
  expect(connection.get()).toMatchObject({ replica: 'a:1', trouble: 'no leader' });
  watchBegan(watch);
  expect(connection.get()).toMatchObject({ replica: 'b:1', trouble: '', lost: 'a:1' });
});

test('a watch that nobody wants any more holds up nothing', () => {
  watchBroke(watch, 'no leader');
  watchEnded(watch);
  answeredBy('a:1');
  expect(connection.get().trouble).toBe('');
});

test('when the console itself has ended no replica is blamed, until the console answers', () => {
  troubled('the console does not answer', true);
  watchBroke(watch, 'the answer broke off');
  expect(connection.get()).toMatchObject({ trouble: 'the console does not answer', isConsoleGone: true });
  answeredBy('a:1');
  expect(connection.get().isConsoleGone).toBe(false);
  watchBegan(watch);
  expect(connection.get().trouble).toBe('');
});
