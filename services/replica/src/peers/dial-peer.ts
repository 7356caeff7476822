import { lookup } from 'node:dns';
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { PeerResolver, PeerSettings } from '../configuration/configuration';
import { secureOptions } from '../configuration/tls';

/** Starts connecting to `host:port`. With TLS, the peer's certificate must match the host, however the host was resolved. */
export function dialPeer(address: string, { tls, resolver }: Pick<PeerSettings, 'tls' | 'resolver'>): Socket {
  const colon = address.lastIndexOf(':');
  const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
  const port = Number(address.slice(colon + 1));
  // An attempt to connect to an outdated IP address may get no response at all, so end it and let the caller dial again.
  const abandon = (): void => {
    if (socket.connecting) socket.destroy(new Error(`the IP address of ${host} is outdated`));
  };
  const target = { host, port, ...(resolver === undefined ? {} : { lookup: lookupWith(resolver, abandon) }) };
  const socket: Socket =
    tls === null
      ? connect({ ...target, noDelay: true })
      : connectTls({
          ...target,
          ...secureOptions(tls),
          ALPNProtocols: ['h2'],
          // SNI allows only hostnames, not IP addresses.
          ...(isIP(host) === 0 ? { servername: host } : {}),
        });
  return socket.setNoDelay(true);
}

function lookupWith(resolver: PeerResolver, onOutdated: () => void): LookupFunction {
  return (host, options, done) => {
    void resolver.resolve(host, onOutdated).then((found) => {
      if (found === null) {
        lookup(host, options, done);
        return;
      }
      const addresses = found.map((address) => ({ address, family: isIP(address) }));
      const [first] = addresses;
      if (first === undefined) done(new Error(`${host} has no IP address`), '');
      else if (options.all === true) done(null, addresses);
      else done(null, first.address, first.family);
    });
  };
}
