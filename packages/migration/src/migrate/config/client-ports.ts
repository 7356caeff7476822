import { memberAddresses, portOf, type Address } from './member-address';

/** The addresses on which a server listens for clients. An empty host means all interfaces. */
export interface ClientPorts {
  readonly plain: Address | null;
  readonly secure: Address | null;
}

/**
 * Port 0 counts as no port: it disables the port, or in recent releases selects a random one that no client knows.
 *
 * @param memberAddress The value of the server's own `server.N` setting, whose client addresses take precedence.
 */
export function clientPortsOf(valueOf: (key: string) => string | undefined, memberAddress = ''): ClientPorts {
  const configured = (key: string): Address | null => {
    const host = (valueOf(`${key}Address`) ?? '').replace(/^\[(.*)\]$/, '$1');
    const port = portOf(valueOf(key)?.replace(/^\+/, ''));
    return port === null ? null : { host, port };
  };
  const [plain, secure] = [configured('clientPort'), configured('secureClientPort')];
  const member = memberAddresses(memberAddress);
  return { plain: member.client ?? plain, secure: member.secure ?? secure };
}
