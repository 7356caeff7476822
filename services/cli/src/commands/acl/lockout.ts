import { BlockList, isIP } from 'node:net';
import { digestIdentity, type Acl } from '@grove/typescript';
import { passwordsOf, type Context } from '../../client/context';

type Identity = Acl['identity'];

/** Returns true if no entry of an ACL applies to the caller. `identities` is the result of WhoAmI, which omits the hashes of digests. */
export function locksOut(acl: readonly Acl[], identities: readonly Identity[], auth: Context['auth']): boolean {
  if (identities.some(({ scheme }) => scheme === 'super')) return false;
  const digests = passwordsOf(auth, 'digest').map((text) =>
    digestIdentity(text.slice(0, text.indexOf(':')), text.slice(text.indexOf(':') + 1)),
  );
  const own = [...identities, ...digests];
  return !acl.some(({ identity }) => ['world', 'auth'].includes(identity.scheme) || own.some((each) => matches(identity, each)));
}

function matches(entry: Identity, { scheme, id }: Identity): boolean {
  if (entry.scheme !== scheme) return false;
  if (scheme === 'k8s' && entry.id.endsWith('/*')) return id.startsWith(entry.id.slice(0, -1));
  if (scheme !== 'ip') return entry.id === id;
  const version = isIP(id);
  const [family, bitsMax] = version === 6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const);
  const [, network = '', bits = bitsMax] = /^([^/]+)(?:\/(\d+))?$/.exec(entry.id) ?? [];
  if (version === 0 || isIP(network) !== version || Number(bits) > bitsMax) return false;
  const block = new BlockList();
  block.addSubnet(network, Number(bits), family);
  return block.check(id, family);
}
