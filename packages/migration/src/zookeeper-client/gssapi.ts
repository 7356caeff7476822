import { GssError, Initiator, LibraryError } from '@grove/platform/gssapi';
import { NO_CHALLENGE, SaslFailure, type SaslExchange, type SaslMechanism } from './sasl';

/** The bit for "no security layer" in the first byte of the offer and of the choice (RFC 4752, section 3.3). */
const NO_SECURITY_LAYER = 1;

/** Kerberos (RFC 4752) with the user's ticket cache. `service` is the servers' principal, in which `_HOST` stands for the server's host. */
export function gssapi(service: string, serviceOption: string): SaslMechanism {
  const remedy = `check the servers' principal (${serviceOption}) and their log`;
  return {
    name: 'GSSAPI',
    remedy,
    authenticate: async (exchange, host) => {
      const principal = service.replace('_HOST', () => host.toLowerCase());
      let initiator: Initiator | null = null;
      try {
        initiator = new Initiator(principal);
        await negotiate(initiator, exchange);
      } catch (error) {
        if (error instanceof LibraryError) throw new SaslFailure(error.message);
        if (!(error instanceof GssError)) throw error;
        throw new SaslFailure(
          `${error.message}. Get a ticket with kinit, and check that the server's principal is ${principal} (${serviceOption})`,
        );
      } finally {
        initiator?.close();
      }
    },
  };
}

async function negotiate(initiator: Initiator, exchange: SaslExchange): Promise<void> {
  let token: Uint8Array | null = null;
  for (let isComplete = false; !isComplete;) {
    const step = await initiator.step(token);
    isComplete = step.isComplete;
    token = await exchange(step.token);
    if (token === null) throw new SaslFailure(NO_CHALLENGE);
  }
  const [layers = 0] = initiator.unwrap(token ?? new Uint8Array(0));
  if ((layers & NO_SECURITY_LAYER) === 0)
    throw new SaslFailure('the server requires a SASL security layer, which is not supported; use TLS instead');
  // The choice has a buffer size of 0 and no authorization ID, so the session acts as the authenticated principal.
  await exchange(initiator.wrap(Uint8Array.of(NO_SECURITY_LAYER, 0, 0, 0)));
}
