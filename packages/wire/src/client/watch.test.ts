import { encodeMessage } from '../encoding/message';
import { decodeWatchResponse } from './watch';

test.each(['/short', '/long'.repeat(20), '/é'.repeat(20), '/\ufffd'.repeat(20)])(
  'an event path in a Buffer is decoded strictly: %s',
  (path) => {
    const cursor = Uint8Array.of(1);
    const bytes = Buffer.from(encodeMessage('WatchResponse', { events: [{ type: 'created', path, zxid: 7, cursor }], zxid: 7, cursor }));
    expect(decodeWatchResponse(bytes)?.events).toMatchObject([{ path, zxid: 7 }]);
    bytes[bytes.indexOf(path)] = 0xff;
    expect(decodeWatchResponse(bytes)).toBeNull();
  },
);
