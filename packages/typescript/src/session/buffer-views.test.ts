import { detachEvent } from './buffer-views';

test.each([true, false])('event values keep their bytes and class, but not their message (Buffer: %p)', (isBuffer) => {
  const message = isBuffer ? Buffer.alloc(20_000) : new Uint8Array(20_000);
  const events = Array.from({ length: 80 }, (_, length) => {
    const event = { data: message.fill(length).subarray(0, length) };
    detachEvent(event);
    return event;
  });
  for (const [length, { data }] of events.entries()) {
    expect([Buffer.isBuffer(data), [...data]]).toEqual([isBuffer, Array.from({ length }, () => length)]);
    expect(data.buffer.byteLength).toBeLessThanOrEqual(512);
  }
});
