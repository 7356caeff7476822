import { ErrorCode, REQUEST_ID_FORGOTTEN, RESPONSE_WITHHELD } from '@grove/wire';
import { callFailure } from '../grpc/call-failure';
import { httpErrorOf } from './http-error';
import { errorReply } from './reply';

test.each([
  [REQUEST_ID_FORGOTTEN, 'false'],
  [RESPONSE_WITHHELD, 'false'],
  ['the write may still be applied', undefined],
])('OUTCOMEUNKNOWN with the message "%s" has Grove-Retryable: %s, and advice that agrees', (message, retryable) => {
  const error = httpErrorOf(callFailure({ code: ErrorCode.OUTCOMEUNKNOWN, message }));
  expect(errorReply(error).headers['grove-retryable']).toBe(retryable);
  expect(error.message.includes('retry with the same Idempotency-Key')).toBe(retryable === undefined);
});
