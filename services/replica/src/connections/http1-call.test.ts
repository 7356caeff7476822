import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { Http1Call } from './http1-call';

test('reading resumes after all holds are released', () => {
  const request = new IncomingMessage(new Socket());
  const call = new Http1Call(request, new ServerResponse(request), { messageBytesMax: 1, preallocatedBytesMax: 1 });
  const [first, second] = [call.hold(), call.hold()];
  first();
  first();
  expect(request.isPaused()).toBe(true);
  second();
  expect(request.isPaused()).toBe(false);
});
