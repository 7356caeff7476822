import { needing } from '../capabilities';
import type { PipelinedOperation } from '../protocol';
import { eventually, failure, upTo, type Scenarios } from '../scenario';

export const orderScenarios: Scenarios = {
  'P2: pipelined operations take effect in call order, and a failure does not stop the later ones': needing(
    'sessionStream',
    async ({ client, root }) => {
      for (const tasks of [false, true]) {
        const path = `${root}/a`;
        const operations: PipelinedOperation[] = [
          { op: 'create', path, data: '1' },
          { op: 'setData', path, data: '2' },
          { op: 'getData', path },
          { op: 'setData', path, data: 'refused', version: 0 },
          { op: 'put', path, data: '3' },
          { op: 'multi', path, parts: [{ op: 'setData', path, data: '4', version: 2 }] },
          { op: 'getData', path },
          { op: 'delete', path },
          { op: 'exists', path },
        ];
        expect((await client.call('pipeline', { operations, tasks })).outcomes).toMatchObject([
          { result: { path } },
          { result: { stat: { version: 1 } } },
          { result: { data: '2' } },
          { error: { name: 'BADVERSION' } },
          { result: { created: false, stat: { version: 2 } } },
          { result: { results: [{ stat: { version: 3 } }] } },
          { result: { data: '4' } },
          { result: {} },
          { result: { stat: null } },
        ]);
      }
    },
  ),

  'P2, P8: pipelined writes keep their order across a reconnect': needing(
    'sessionStream',
    async ({ admin, connect, network, root: path }) => {
      const proxies = await network();
      const client = await connect({ endpoints: proxies.endpoints });
      const values = upTo(20).map((number) => `write ${number}.`);
      const applied: string[] = [];
      const watch = await admin.addWatch(path, ({ data = [] }) => applied.push(Buffer.from(data).toString()), { withData: true });
      const sent = proxies.loseResponseTo('write 10.');
      const request = client.call('pipeline', { operations: values.map((data) => ({ op: 'setData', path, data })), tasks: true });
      expect(await Promise.race([sent.then(() => 'sent'), request])).toBe('sent');
      await eventually(() => applied.includes('write 10.'), true);
      proxies.cut();
      expect((await request).outcomes).toMatchObject(upTo(20).map((version) => ({ result: { stat: { version } } })));
      await admin.sync();
      expect(applied).toEqual(values);
      await watch.remove();
    },
  ),

  'P2: after a reconnect, a read returns the state from before a later write': needing(
    'sessionStream',
    async ({ clusters: { foreign, signer }, connect, driver, network, root }) => {
      // The main cluster has no history on disk. This one limits the request rate of each identity.
      const proxies = await network(foreign.endpoints());
      const client = await connect({ endpoints: proxies.endpoints, token: signer.token({ sub: `reader-${driver.name}` }) });
      const other = await connect({ endpoints: foreign.endpoints(), token: signer.token({ sub: `worker-${driver.name}` }) });
      const [path, result, unchanged] = [`${root}/payload`, `${root}/result`, `${root}/unchanged`];
      await client.call('create', { path: unchanged, data: 'same', parents: true });
      for (const tasks of [false, true]) {
        await client.call('create', { path, data: 'payload' });
        await client.call('put', { path: result, data: 'before' });
        void proxies.loseResponseTo('first request');
        const operations: PipelinedOperation[] = [
          { op: 'setData', path: root, data: 'first request' },
          { op: 'getData', path },
          { op: 'exists', path },
          { op: 'getData', path: result },
          { op: 'getData', path: unchanged },
          { op: 'delete', path },
          { op: 'exists', path },
        ];
        const request = client.call('pipeline', { operations, tasks });
        await eventually(async () => (await other.call('exists', { path })).stat, null);
        // Another client reacts to the write, on an unrelated path.
        await other.call('setData', { path: result, data: 'reaction' });
        proxies.cut();
        expect((await request).outcomes).toMatchObject([
          { result: {} },
          { result: { data: 'payload' } },
          { result: { stat: { version: 0 } } },
          { result: { data: 'before' } },
          { result: { data: 'same' } },
          { result: {} },
          { result: { stat: null } },
        ]);
      }
    },
  ),

  'P2: without a history, a resent read fails instead of showing a later write': needing(
    'sessionStream',
    async ({ admin, connect, network, root }) => {
      const proxies = await network();
      const client = await connect({ endpoints: proxies.endpoints });
      const path = `${root}/payload`;
      await client.call('create', { path, data: 'payload' });
      void proxies.loseResponseTo('first request');
      const operations: PipelinedOperation[] = [
        { op: 'setData', path: root, data: 'first request' },
        { op: 'getData', path },
        { op: 'delete', path },
      ];
      const request = client.call('pipeline', { operations, tasks: true });
      await eventually(() => admin.exists(path, { consistency: 'linearizable' }), null);
      proxies.cut();
      expect((await request).outcomes).toMatchObject([{ result: {} }, { error: { name: 'OVERTAKEN', path } }, { result: {} }]);
    },
  ),

  'a normal close waits for pipelined writes': needing('sessionStream', async ({ admin, connect, root: path }) => {
    const client = await connect();
    const operations = upTo(5_000).map((number): PipelinedOperation => ({ op: 'setData', path, data: String(number) }));
    const { outcomes, closeError } = await client.call('pipeline', { operations, close: true });
    expect([closeError, outcomes.find(({ error }) => error !== undefined)]).toEqual([undefined, undefined]);
    expect(await admin.getData(path, { consistency: 'linearizable' })).toMatchObject({ text: '5000', stat: { version: 5_000 } });
  }),

  'P8: a write that has timed out never overwrites a later write': async ({ admin, connect, network, root: path }) => {
    const proxies = await network();
    const client = await connect({ endpoints: proxies.endpoints });
    await client.call('sync', { path });
    const deliver = proxies.delayRequest('old value');
    await failure(client.call('setData', { path, data: 'old value', timeoutMs: 500 }), 'OUTCOMEUNKNOWN');
    const settled = await client.call('getData', { path });
    const { stat } = await client.call('setData', { path, data: 'new value' });
    expect(stat.version).toBe(settled.stat.version + 1);
    expect(await deliver()).toBe(true);
    expect(await admin.getData(path, { consistency: 'linearizable' })).toMatchObject({ text: 'new value', stat: { mzxid: stat.mzxid } });
    expect(await client.call('getData', { path })).toMatchObject({ data: 'new value' });
  },

  'P6: a cache shows the value of a put as soon as the put returns': needing('sessionStream', async ({ client, root }) => {
    const cache = await client.open('cache', { path: root });
    for (const data of upTo(100).map(String)) {
      const { outcomes } = await client.call('pipeline', { operations: [{ op: 'put', path: `${root}/a`, data }], cache: cache.id });
      expect(outcomes).toMatchObject([{ result: {}, cached: { data } }]);
    }
    await cache.ask('stop');
  }),
};
