/**
 * Tests node-zookeeper-client, which must be on NODE_PATH. Usage: `node recipes.cjs HOST:PORT,…`. Prints `ok …` for each check that passes.
 */
const assert = require('node:assert/strict');
/** Installed on demand; not a dependency of the repository. */
const PACKAGE = 'node-zookeeper-client';
const zookeeper = require(PACKAGE);

const [hosts] = process.argv.slice(2);
const root = `/node-${process.pid}-${Date.now().toString(36)}`;
const { CreateMode, Exception, ACL, Permission, Id } = zookeeper;
const WAIT_MS = 20_000;

function connected(chroot) {
  return new Promise((resolve, reject) => {
    const client = zookeeper.createClient(hosts + chroot, { sessionTimeout: 10_000, retries: 1 });
    const timer = setTimeout(() => reject(new Error('no connection')), WAIT_MS);
    client.once('connected', () => {
      clearTimeout(timer);
      resolve(client);
    });
    client.connect();
  });
}

/** Calls a client method and returns a promise of its results. */
function invoke(client, method, ...args) {
  return new Promise((resolve, reject) => {
    client[method](...args, (error, ...results) => (error ? reject(error) : resolve(results)));
  });
}

function event() {
  let notify;
  const seen = new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('no event')), WAIT_MS);
    notify = (watchEvent) => {
      clearTimeout(timer);
      resolve(watchEvent);
    };
  });
  return { seen, watcher: (watchEvent) => notify(watchEvent) };
}

/** Deletes recursively. The client's removeRecursive handles only one level. */
async function remove(client, path) {
  const [children] = await invoke(client, 'getChildren', path);
  for (const child of children) await remove(client, `${path}/${child}`);
  await invoke(client, 'remove', path, -1);
}

/**
 * Makes this session see writes that other sessions have completed. The client library has no sync operation, so a write is used instead.
 */
async function current(client, path) {
  await invoke(client, 'setData', path, Buffer.alloc(0));
  return client;
}

async function fails(code, promise) {
  await assert.rejects(promise, (error) => {
    assert.equal(error.getCode(), code);
    return true;
  });
}

const ok = (label) => console.log(`ok ${label}`);

async function main() {
  const maker = await connected('');
  await invoke(maker, 'create', root);
  const [one, two] = [await connected(root), await connected(root)];

  await invoke(one, 'create', '/n', Buffer.from('one'));
  const [data, stat] = await invoke(one, 'getData', '/n');
  assert.equal(data.toString(), 'one');
  assert.equal(stat.version, 0);
  const [set] = await invoke(one, 'setData', '/n', Buffer.from('two'), 0);
  assert.equal(set.version, 1);
  await fails(Exception.BAD_VERSION, invoke(one, 'setData', '/n', Buffer.from('x'), 0));
  await fails(Exception.NO_NODE, invoke(one, 'getData', '/none'));
  await fails(Exception.NODE_EXISTS, invoke(one, 'create', '/n'));
  await invoke(one, 'mkdirp', '/n/deep/er');
  await fails(Exception.NOT_EMPTY, invoke(one, 'remove', '/n'));
  const [sequential] = await invoke(one, 'create', '/n/s-', null, CreateMode.EPHEMERAL_SEQUENTIAL);
  assert.equal(sequential, '/n/s-0000000001');
  const [children] = await invoke(one, 'getChildren', '/n');
  assert.deepEqual(children.sort(), ['deep', 's-0000000001']);
  await remove(one, '/n');
  const [none] = await invoke(one, 'exists', '/n');
  assert.equal(none, null);
  ok('nodes, versions, sequential names, mkdirp');

  const created = event();
  await invoke(one, 'exists', '/w', created.watcher);
  await invoke(two, 'create', '/w', Buffer.from('0'), CreateMode.EPHEMERAL);
  assert.equal((await created.seen).getName(), 'NODE_CREATED');
  const changed = event();
  await invoke(one, 'getData', '/w', changed.watcher);
  await invoke(two, 'setData', '/w', Buffer.from('1'));
  assert.equal((await changed.seen).getName(), 'NODE_DATA_CHANGED');
  const listed = event();
  await invoke(one, 'getChildren', '/', listed.watcher);
  const gone = event();
  await invoke(one, 'exists', '/w', gone.watcher);
  two.close();
  assert.equal((await gone.seen).getName(), 'NODE_DELETED');
  assert.equal((await listed.seen).getName(), 'NODE_CHILDREN_CHANGED');
  ok('watches, ephemeral deletion on session close');

  await invoke(one, 'create', '/t', Buffer.from('0'));
  const results = await invoke(one.transaction().create('/t/a').check('/t', 0).setData('/t', Buffer.from('1')).remove('/t/a'), 'commit');
  assert.equal(results[0].length, 4);
  await fails(Exception.BAD_VERSION, invoke(one.transaction().create('/t/lost').check('/t', 7), 'commit'));
  assert.equal((await invoke(one, 'exists', '/t/lost'))[0], null);
  ok('transactions');

  one.addAuthInfo('digest', Buffer.from('user:word'));
  await invoke(one, 'create', '/mine', Buffer.from('x'), ACL.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
  await fails(Exception.NO_AUTH, invoke(await current(maker, root), 'getData', `${root}/mine`));
  const [acl] = await invoke(one, 'getACL', '/mine');
  assert.equal(acl[0].id.scheme, 'digest');
  await invoke(one, 'setACL', '/mine', [new ACL(Permission.READ, Id.ANYONE_ID_UNSAFE)], 0);
  assert.equal((await invoke(await current(maker, root), 'getData', `${root}/mine`))[0].toString(), 'x');
  ok('authentication, ACLs');

  const session = one.getSessionId().toString('hex');
  await invoke(one, 'create', '/held', null, CreateMode.EPHEMERAL);
  const back = new Promise((resolve) => one.once('connected', resolve));
  one.connectionManager.socket.destroy();
  await back;
  assert.equal(one.getSessionId().toString('hex'), session);
  assert.notEqual((await invoke(await current(maker, root), 'exists', `${root}/held`))[0], null);
  ok('the session survives a lost connection');

  const released = event();
  await invoke(maker, 'exists', `${root}/held`, released.watcher);
  one.close();
  await released.seen;
  await remove(maker, root);
  maker.close();
}

main().then(
  () => setTimeout(() => process.exit(0), 50),
  (error) => {
    console.error(error);
    process.exit(1);
  },
);
