const assert = require('node:assert');

/**
 * Uses each kind of connection under fake timers. `install` is called once a session and a stream are open, and `advance` moves the fake
 * clock by an hour.
 */
module.exports = async function useClient(api, install, advance) {
  const replica = await api.startReplica();
  const { endpoints } = replica;
  const grove = await api.connectRecipes({ endpoints });
  const { client } = grove;
  const stream = client.watchStream('/a');
  await stream.live();
  install();

  const hold = await grove.lock('/lock');
  advance();
  await assert.rejects(grove.lock('/lock', { timeoutMs: 50 }), api.WaitTimeoutError);
  assert(hold.isHeld);
  const { zxid } = await api.writeOnce(endpoints, { type: 'put', path: '/a', data: 'a' });
  assert.equal((await stream.next()).value.zxid, zxid);
  assert.equal((await client.history.getData('/a', zxid)).text, 'a');
  await stream.return();

  // Credentials of the application's own grpc-js are accepted.
  const credentials = require('@grpc/grpc-js').credentials.createInsecure();
  const other = await api.connect({ endpoints, credentials });
  await other.close();
  await grove.close();
  await replica.stop();
  await assert.rejects(api.status(endpoints[0]), { name: 'CONNECTIONLOSS' });
};
