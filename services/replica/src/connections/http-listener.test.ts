import { connect } from 'node:net';
import { HttpListener, plain } from './http-listener';

test('another protocol gets status 400, and counts as a refused connection', async () => {
  const refused = jest.fn();
  const listener = new HttpListener(() => Promise.resolve(plain(200, 'ok')), refused);
  const port = await listener.listen('127.0.0.1', 0);
  const send = async (text: string) => (await connect(port, '127.0.0.1').end(`${text}\r\n\r\n`).toArray()).join('');
  try {
    expect(await send('GET / HTTP/1.0')).toContain('200 OK');
    expect(await send('another protocol')).toContain('400 Bad Request');
    expect(refused.mock.calls).toEqual([['protocol']]);
  } finally {
    listener.close();
  }
});
