/**
 * Emulates a pod's network when preloaded into a replica with `node --require`: a host name, the headless Service's DNS names, and a
 * private loopback address (127.0.N.N). Tests can then use the manifests' exact environment without root or a container engine.
 *
 * `POD_NETWORK` is JSON: `{ hostname, address, names: { NAME: ADDRESS } }`.
 */
const dns = require('node:dns');
const net = require('node:net');
const os = require('node:os');
require('../cluster/in-process-lookups.cjs');

const { hostname, address, names } = JSON.parse(process.env.POD_NETWORK ?? '{}');

os.hostname = () => hostname;

// net.connect resolves names through dns.lookup.
const resolve = dns.lookup;
dns.lookup = (name, options, callback) => {
  const known = names[name];
  if (known === undefined) return resolve(name, options, callback);
  setImmediate(() => (options.all === true ? callback(null, [{ address: known, family: 4 }]) : callback(null, known, 4)));
};

// Bind wildcard listeners to the pod's own address.
const listen = net.Server.prototype.listen;
net.Server.prototype.listen = function (...args) {
  const own = (host) => (host === '0.0.0.0' || host === '::' ? address : host);
  if (args[0] !== null && typeof args[0] === 'object') args[0] = { ...args[0], host: own(args[0].host) };
  else if (typeof args[1] === 'string') args[1] = own(args[1]);
  return listen.apply(this, args);
};
