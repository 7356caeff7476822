import { ErrorCode } from '@grove/wire';
import { callFailure } from './call-failure';
import { RedirectingCall } from './redirecting-call';

test.each([
  ['CONNECTIONLOSS', false, ['drain', 'fail']],
  ['OUTCOMEUNKNOWN', false, ['drain', 'fail']],
  ['OPERATIONTIMEOUT', false, ['drain', 'fail']],
  ['NONODE', false, ['fail']],
  ['THROTTLEDOP', false, ['fail']],
  ['CONNECTIONLOSS', true, ['fail']],
] as const)('a call that fails with %s while isReady is %s: %j', (name, isReady, expected) => {
  const steps: string[] = [];
  const step = (name: string) => (): void => void steps.push(name);
  const call = { caller: { identities: [] }, write: step('write'), end: step('end'), abort: step('abort') };
  const redirecting = new RedirectingCall({ ...call, fail: step('fail'), drainConnection: step('drain') }, { isReady });
  redirecting.fail(callFailure({ code: ErrorCode[name], message: '' }));
  expect(steps).toEqual(expected);
});
