import { ErrorCode, GroveError } from '@grove/typescript';
import type { Context } from '../client/context';
import { probeFailureOf } from './probe';

test.each([ErrorCode.OPERATIONTIMEOUT, ErrorCode.CONNECTIONLOSS])('a timeout with code %i is described without gRPC internals', (code) => {
  const error = new GroveError(code, '', 'Deadline exceeded after 2.000s,name resolution: 0.001s,Waiting for LB pick');
  expect(probeFailureOf({ timeoutMs: 10_000 } as Context, error).reason).toBe('no response within 2 s');
});
