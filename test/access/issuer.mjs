/**
 * An OpenID Connect provider on loopback. Sends its address to the parent process. POST /rotate switches to a new signing key immediately,
 * without publishing it in advance.
 */
import { generateKeyPair, randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import Provider from 'oidc-provider';

const accessTokenTTL = Number(process.argv[2]);
const keys = [];
let serve;

async function rotate() {
  // Generating a key can take seconds on a busy machine, and the issuer must keep serving tokens meanwhile.
  const { privateKey } = await promisify(generateKeyPair)('rsa', { modulusLength: 2048 });
  keys.unshift({ ...privateKey.export({ format: 'jwk' }), kid: randomUUID() });
  const resource = { scope: '', audience: 'grove', accessTokenTTL, accessTokenFormat: 'jwt', jwt: { sign: { kid: keys[0].kid } } };
  serve = new Provider(`http://127.0.0.1:${server.address().port}`, {
    jwks: { keys },
    clients: [{ client_id: 'app', client_secret: 'secret', grant_types: ['client_credentials'], redirect_uris: [], response_types: [] }],
    ttl: { ClientCredentials: accessTokenTTL },
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: { defaultResource: () => 'urn:grove', getResourceServerInfo: () => resource },
    },
  }).callback();
}

const server = createServer((request, response) => {
  if (request.url === '/rotate') void rotate().then(() => response.end());
  else serve(request, response);
}).listen(0, '127.0.0.1', async () => {
  await rotate();
  process.send(`http://127.0.0.1:${server.address().port}`);
});
// Never close idle connections: a client that reuses one at that moment would get ECONNRESET.
server.keepAliveTimeout = 0;
process.once('disconnect', () => process.exit());
