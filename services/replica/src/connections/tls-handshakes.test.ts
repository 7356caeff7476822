import { connect, TLSSocket, type ConnectionOptions } from 'node:tls';
import { listenerOptions, type Tls } from '../configuration/tls';
import { TestAuthority } from '../testing/certificates.testkit';
import { ConnectionAcceptor } from './connection-acceptor';

const [first, second] = [new TestAuthority('CN=First'), new TestAuthority('CN=Second')];
const trusted = Buffer.concat([first.cert, second.cert]);

describe('certificate reload on a listener', () => {
  const own = { current: first.issue('CN=old') };
  const tls: Tls = {
    get cert() {
      return own.current.cert;
    },
    get key() {
      return own.current.key;
    },
    get ca() {
      return own.current.ca;
    },
  };
  const accepted: boolean[] = [];
  const acceptor = new ConnectionAcceptor({ connectionsMax: 10, tls: listenerOptions(tls, 'asked') }, (socket) => {
    accepted.push(socket instanceof TLSSocket && socket.authorized);
    socket.on('error', () => undefined);
    socket.on('data', (bytes) => socket.write(bytes));
  });
  const dialled: TLSSocket[] = [];
  let port: number;

  beforeAll(async () => {
    port = await acceptor.listen('127.0.0.1', 0);
  });
  afterAll(async () => {
    const closed = new Promise<void>((resolve) => acceptor.close(resolve));
    for (const socket of dialled) socket.destroy();
    await closed;
  });

  /**
   * Connects as `client` and sends data. Exchanging data ensures that the post-handshake TLS messages have arrived before this function
   * returns.
   */
  async function dial(
    client: Tls,
    options: ConnectionOptions = {},
  ): Promise<{ socket: TLSSocket; shown: string | undefined; session: Buffer | undefined }> {
    const socket = connect({ port, host: '127.0.0.1', ca: trusted, cert: client.cert, key: client.key, ...options });
    dialled.push(socket);
    await echo(socket);
    return { socket, shown: socket.getPeerX509Certificate()?.subject, session: socket.getSession() };
  }

  async function echo(socket: TLSSocket): Promise<void> {
    socket.write('x');
    await new Promise((resolve, reject) => {
      socket.once('data', resolve);
      socket.once('error', reject);
    });
  }

  test.each(['TLSv1.2', 'TLSv1.3'] as const)(
    '%s: existing connections continue, and new ones use the new certificates',
    async (maxVersion) => {
      own.current = first.issue('CN=old');
      accepted.length = 0;
      const [alice, bob] = [first.issue('CN=alice'), second.issue('CN=bob')];
      const before = await dial(alice, { maxVersion });
      await dial(bob, { maxVersion });
      const resumed = await dial(alice, { maxVersion, ...(before.session && { session: before.session }) });
      expect([before.shown, resumed.socket.isSessionReused(), accepted]).toEqual(['CN=old', true, [true, false, true]]);

      own.current = second.issue('CN=new');
      accepted.length = 0;
      await echo(before.socket);
      const after = await dial(bob, { maxVersion });
      // The CA that signed the client's certificate is no longer trusted, so the client's TLS session must not be resumed.
      const again = await dial(alice, { maxVersion, ...(before.session && { session: before.session }) });
      expect([after.shown, again.shown, again.socket.isSessionReused(), accepted]).toEqual(['CN=new', 'CN=new', false, [true, false]]);
    },
  );
});
