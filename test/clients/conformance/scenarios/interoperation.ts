import { eventually, upTo, type Scenarios } from '../scenario';
import { instancesOf } from './locks';

const TURNS = 5;

/** In these scenarios, all clients use the same znodes. */
export const interoperationScenarios: Scenarios = {
  'all clients exclude each other with one lock': async ({ client, names, together, sharedRoot: path }) => {
    for (let turn = 0; turn < TURNS; turn += 1) {
      const lock = await client.open('lock', { path: `${path}/lock` });
      // The read and the write are not atomic, so only the lock prevents a lost update.
      const { data } = await client.call('getData', { path, linearizable: true });
      await client.call('setData', { path, data: String(Number(data) + 1) });
      await lock.ask('release');
    }
    await together();
    expect(await client.call('getData', { path, linearizable: true })).toMatchObject({ data: String(TURNS * names.length) });
  },

  'all clients update one counter, and each sees every change in order': async ({ client, names, together, sharedRoot }) => {
    const path = `${sharedRoot}/counter`;
    const watch = await client.open('watch', { path });
    await together();
    for (let turn = 0; turn < TURNS; turn += 1) await client.call('increment', { path });
    const changes = await watch.awaitEvents('change', TURNS * names.length);
    expect(changes.map(({ data }) => Number(data))).toEqual(upTo(TURNS * names.length));
    await watch.ask('stop');
  },

  'all clients discover each other, and agree on each leader': async ({ admin, connect, driver, names, together, sharedRoot }) => {
    const client = await connect();
    const [service, election] = [`${sharedRoot}/service`, `${sharedRoot}/election`];
    await client.open('register', { path: service, data: driver.name });
    const discovery = await client.open('discover', { path: service });
    await eventually(() => instancesOf(discovery), names.toSorted());
    const candidacy = client.open('lock', { path: election, kind: 'leader', data: driver.name });
    for (let remaining = names.length; remaining > 0; remaining -= 1) {
      await eventually(async () => (await admin.getChildren(election)).children.length, remaining);
      const { children } = await admin.getChildren(election);
      const nodes = await Promise.all(children.map((name) => admin.getData(`${election}/${name}`)));
      const [first] = nodes.sort((a, b) => a.stat.czxid - b.stat.czxid);
      const expected = { data: Buffer.from(first?.data ?? []).toString(), token: first?.stat.czxid };
      await eventually(async () => (await client.call('leader', { path: election })).leader, expected);
      await together();
      if (expected.data === driver.name) await (await candidacy).ask('release');
      await together();
    }
  },
};
