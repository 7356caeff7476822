import { identityBytes, type TokenClaims, type Verdict } from '@grove/engine';
import type { Logger } from '../telemetry';
import type { JWTVerifyGetKey, JWTVerifyOptions, JWTVerifyResult } from 'jose';
import type { TokenSettings } from '../configuration/access';
import { FairQueue } from './fair-queue';
import { IssuerKeys } from './issuer-keys';
import { createIssuers, type IssuerDeps } from './issuers';
import { BUSY, CredentialCache } from './credential-cache';

const TOKEN_BYTES_MAX = 32 * 1024;
const QUEUED_PER_ADDRESS_MAX = 2_000;
const WAITING_MAX = 10_000;
/**
 * Clock skew allowed when checking a token's `nbf` (not before) claim, in seconds. The engine checks the expiry time separately, without
 * tolerance.
 */
const CLOCK_TOLERANCE_S = 60;
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519'];

/**
 * The result for a token that is not signed by any known key. This is the only kind of rejection that can be resolved by refreshing the
 * issuer's keys.
 */
const NOT_SIGNED = { type: 'refused', reason: "the token's signature does not match any of the issuer's keys" } as const;
const NO_KEYS = { type: 'unavailable', reason: "cannot load the token issuer's keys; see the replica's log for the cause" } as const;

/** Authenticates JSON Web Tokens, using `jose`. */
export class TokenVerifier {
  private readonly verdicts = new CredentialCache<TokenClaims>(({ identities }) => identityBytes(identities));
  private readonly queue = new FairQueue(QUEUED_PER_ADDRESS_MAX, WAITING_MAX);
  private readonly issuers: readonly IssuerKeys[];

  constructor(
    private readonly settings: TokenSettings,
    logger: Logger,
    deps: IssuerDeps = {},
  ) {
    this.issuers = createIssuers(settings, deps).map((issuer) => new IssuerKeys(issuer, logger, () => this.verdicts.clear()));
  }

  get hasIssuer(): boolean {
    return this.issuers.length > 0;
  }

  check(token: Uint8Array, address: string, done: (verdict: Verdict<TokenClaims>) => void): void {
    if (token.length > TOKEN_BYTES_MAX) done({ type: 'refused', reason: `the token exceeds the maximum size of ${TOKEN_BYTES_MAX} bytes` });
    else
      this.verdicts.verify(
        token,
        '',
        address,
        () => this.authenticate(Buffer.from(token).toString().trim(), address).catch(toRejection),
        done,
      );
  }

  stop(): void {
    for (const issuer of this.issuers) issuer.stop();
  }

  private async authenticate(token: string, address: string): Promise<Verdict<TokenClaims>> {
    const claims = (await import('jose')).decodeJwt(token);
    const from = this.issuers.find(({ name }) => name === claims.iss) ?? this.issuers.find(({ issuer }) => issuer.mayHaveIssued(claims));
    if (from === undefined)
      return {
        type: 'refused',
        reason: "the token's issuer (iss) is not trusted; --token-issuer must equal it exactly, including any trailing slash",
      };
    await from.initialized;
    const verify = () => this.queue.run(address, () => this.verify(token, from).catch(toRejection)) ?? BUSY;
    const first = await verify();
    if (first !== NOT_SIGNED) return first;
    // Refresh the keys and retry, so that calls do not fail when the issuer rotates its keys.
    await from.refresh();
    return from.problem === null ? verify() : NO_KEYS;
  }

  private async verify(token: string, { keys, issuer }: IssuerKeys): Promise<Verdict<TokenClaims>> {
    if (keys === null) return NOT_SIGNED;
    const { audience } = this.settings;
    const options = { audience, algorithms: ALGORITHMS, requiredClaims: ['exp'], clockTolerance: CLOCK_TOLERANCE_S };
    const { payload } = await verifyWithAnyKey(token, keys, options);
    const identities = issuer.identitiesOf(payload);
    if (typeof identities === 'string') return { type: 'refused', reason: identities };
    return { type: 'valid', verified: { identities, expiresAtMs: Math.floor((payload.exp ?? 0) * 1000) } };
  }
}

/** Verifies the token with each matching key. Several keys can match, because some issuers list a key twice or reuse a key ID. */
async function verifyWithAnyKey(token: string, keys: JWTVerifyGetKey, options: JWTVerifyOptions): Promise<JWTVerifyResult> {
  const { jwtVerify, errors } = await import('jose');
  try {
    return await jwtVerify(token, keys, options);
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error;
    for await (const key of error) {
      try {
        return await jwtVerify(token, key, options);
      } catch (failure) {
        if (!(failure instanceof errors.JWSSignatureVerificationFailed)) throw failure;
      }
    }
    throw new errors.JWSSignatureVerificationFailed();
  }
}

function toRejection(error: unknown): Verdict<never> {
  const { code, claim } = error as { readonly code?: string; readonly claim?: string };
  switch (code) {
    case 'ERR_JWKS_NO_MATCHING_KEY':
    case 'ERR_JWS_SIGNATURE_VERIFICATION_FAILED':
      return NOT_SIGNED;
    case 'ERR_JWT_EXPIRED':
      return { type: 'refused', reason: 'the token has expired; send a new token' };
    case 'ERR_JWT_CLAIM_VALIDATION_FAILED':
      return {
        type: 'refused',
        reason:
          claim === 'aud'
            ? "the token's audience (aud) does not match --token-audience; request a token for that audience, or change the setting"
            : claim === 'nbf'
              ? "the token's nbf claim is invalid or in the future; check the clocks of the issuer and the replica"
              : `the token's ${claim} claim is missing or invalid`,
      };
    default:
      return { type: 'refused', reason: 'the token is not a JSON Web Token signed with a public-key algorithm' };
  }
}
