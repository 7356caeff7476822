import { contains, parseBlock, type AddressBlock } from './address-block';
import { decodeLogin, isLogin } from './login';

/**
 * Identities as `scheme:id`, and when one in an access control list stands for a caller's: as in ZooKeeper's authentication providers, with
 * addresses of IPv6 beside those of IPv4.
 */

/** The most bytes of one identity, `scheme:id`; and the most identities of one session. */
export const IDENTITY_BYTES_MAX = 1024;
export const IDENTITIES_MAX = 64;

/** Passes every check of rights. */
export const SUPER_SCHEME = 'super';
export const ANYONE = 'world:anyone';

/** An identity that a list can grant rights to. */
export interface AclIdentity {
  /** `scheme:id`. */
  readonly identity: string;
  /** For the scheme ip. */
  readonly block: AddressBlock | null;
}

/** `world:anyone`, or of the schemes digest, ip and x509; null where the id is not of the scheme's form. `auth` is none: it is expanded before. */
export function parseIdentity(identity: string): AclIdentity | null {
  const colon = identity.indexOf(':');
  const id = identity.slice(colon + 1);
  switch (colon < 0 ? '' : identity.slice(0, colon)) {
    case 'world':
      return id === 'anyone' ? { identity, block: null } : null;
    case 'digest':
      return isDigestId(id) ? { identity, block: null } : null;
    case 'x509':
      return id === '' ? null : { identity, block: null };
    case 'ip': {
      const block = parseBlock(id);
      return block === null ? null : { identity, block };
    }
    default:
      return null;
  }
}

/** The schemes that came with the access policy. */
const POLICY_IDENTITY = /^(?:user:|sasl:|role:|oidc:|group:|k8s:|spiffe:\/\/)./s;

/** As `parseIdentity`, with the schemes that came with the access policy. */
export function parseAnyIdentity(identity: string): AclIdentity | null {
  return POLICY_IDENTITY.test(identity) ? { identity, block: null } : parseIdentity(identity);
}

/** The identities of one caller, parsed once: it is asked about many entries of lists. */
export class IdentitySet {
  private readonly names: ReadonlySet<string>;
  private readonly addresses: readonly AddressBlock[];

  constructor(identities: readonly string[]) {
    this.names = new Set([ANYONE, ...identities]);
    this.addresses = identities.flatMap((identity) => (identity.startsWith('ip:') ? (parseBlock(identity.slice(3)) ?? []) : []));
  }

  /** Whether one of them is the one that a list names. */
  matches({ identity, block }: AclIdentity): boolean {
    if (block === null) return this.names.has(identity);
    for (const address of this.addresses) if (contains(block, address)) return true;
    return false;
  }
}

export function isSuper(identity: string): boolean {
  return identity === SUPER_SCHEME || identity.startsWith(`${SUPER_SCHEME}:`);
}

/**
 * What `auth` in a list stands for: the names that a caller has proved, which an address or a group is not. A certificate counts by its
 * subject, as in ZooKeeper, and by its SPIFFE id where it has none.
 */
export function provedNames(identities: readonly string[]): string[] {
  const names: string[] = [];
  for (const identity of identities) {
    if (identity.startsWith('digest:') || identity.startsWith('x509:')) names.push(identity);
    else if (isLogin(identity)) names.push(...decodeLogin(identity).identities.slice(0, 1));
    else if (identity.startsWith('spiffe:') && !identities.some((other) => other.startsWith('x509:'))) names.push(identity);
  }
  return names;
}

/** `user:hash`, with one colon. */
function isDigestId(id: string): boolean {
  const colon = id.indexOf(':');
  return colon > 0 && colon < id.length - 1 && !id.includes(':', colon + 1);
}
