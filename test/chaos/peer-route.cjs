/*
 * Preloaded into a replica with `node --require` to redirect outgoing connections. GROVE_TEST_ROUTES is a JSON object that maps `host:port`
 * to the loopback port to connect to instead. Other connections are unaffected.
 */
'use strict';

const net = require('node:net');
const tls = require('node:tls');

const routes = new Map(Object.entries(JSON.parse(process.env.GROVE_TEST_ROUTES ?? '{}')));

function routed(connect) {
  return (options, ...args) => {
    const port = typeof options === 'object' && options !== null ? routes.get(`${options.host}:${options.port}`) : undefined;
    return port === undefined ? connect(options, ...args) : connect({ ...options, host: '127.0.0.1', port }, ...args);
  };
}

net.connect = net.createConnection = routed(net.connect);
tls.connect = routed(tls.connect);
