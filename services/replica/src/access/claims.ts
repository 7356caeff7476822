type Claims = Readonly<Record<string, unknown>>;

/**
 * Returns a claim by its name or by a dotted path to a nested claim. An exact name match takes precedence, because names can contain dots
 * (`https://example.com/groups`).
 */
export function claimAt(claims: unknown, path: string): unknown {
  if (typeof claims !== 'object' || claims === null) return undefined;
  if (Object.hasOwn(claims, path)) return (claims as Claims)[path];
  for (const [name, value] of Object.entries(claims)) {
    const found = path.startsWith(`${name}.`) ? claimAt(value, path.slice(name.length + 1)) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns true if the token indicates that the issuer left this claim's values out of the token. */
export function isClaimOmitted(claims: Claims, path: string): boolean {
  const [root = path] = path.split('.');
  if ([path, root].some((name) => claimAt(claims['_claim_names'], name) !== undefined)) return true;
  return path === 'groups' && claims['groups'] === undefined && isTrue(claims['hasgroups']);
}

/** Returns true if a parent of a nested claim is present but is not an object, so that the claim cannot be read. */
export function hasMalformedParent(claims: Claims, path: string): boolean {
  if (claimAt(claims, path) !== undefined) return false;
  return [...path.matchAll(/\./g)].some(({ index }) => {
    const parent = claimAt(claims, path.slice(0, index));
    return parent !== undefined && (typeof parent !== 'object' || Array.isArray(parent));
  });
}

/** Returns whether the token's email address is verified. A token without an `email_verified` claim counts as verified. */
export function isEmailVerified(claims: Claims): boolean {
  return isTrue(claims['email_verified'] ?? true);
}

/** Also accepts the string 'true', because some token issuers send booleans as strings. */
function isTrue(value: unknown): boolean {
  return value === true || (typeof value === 'string' && value.toLowerCase() === 'true');
}
