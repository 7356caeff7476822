import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser, BrowserContext } from 'playwright-core';
import { GroveCluster } from '../cluster/grove-cluster';
import { UnaryClient } from '../cluster/unary-client';
import { describeInBrowser, startBrowser } from './chromium';
import { RunningConsole } from './running-console';

const minutes = 60_000;
const path = '/grove.v1.CoordinationService';
const change = JSON.stringify({ path: '/kept', data: Buffer.from('changed').toString('base64') });

describeInBrowser('a cross-site page', () => {
  let cluster: GroveCluster;
  let grove: RunningConsole;
  let browser: Browser;
  let person: BrowserContext;
  let site: Server;
  let client: UnaryClient;

  beforeAll(async () => {
    cluster = await GroveCluster.start({ name: 'other-sites', replicas: 1, flags: { 'allowed-hosts': '*.listed.example' } });
    client = new UnaryClient(cluster.endpoint(1));
    await client.create('/kept', Buffer.from('secret'));
    grove = await RunningConsole.start(cluster.endpoints());
    site = createServer((_, response) => response.setHeader('content-type', 'text/html').end('<title>another site</title>'));
    await new Promise<void>((resolve) => site.listen(0, '127.0.0.1', resolve));
    // Simulate DNS rebinding: resolve a foreign name to loopback.
    browser = await startBrowser('--host-resolver-rules=MAP *.example 127.0.0.1', '--no-proxy-server');
    // The user has the console open in the same browser.
    person = await browser.newContext();
    await (await person.newPage()).goto(grove.url);
  }, 2 * minutes);
  afterAll(async () => {
    await browser.close();
    site.close();
    await grove.stop();
    client.close();
    await cluster.close();
  }, minutes);

  /** Runs a script on the page at `url`, and asserts that the znode is unchanged afterwards. */
  async function seenFrom(url: string, script: string): Promise<string> {
    await using page = await person.newPage();
    await page.goto(url);
    const seen = String(await page.evaluate(script));
    const { data, stat } = await client.getData('/kept');
    expect([data.toString(), stat.version]).toEqual(['secret', 0]);
    return seen;
  }
  const otherSite = (): string => `http://127.0.0.1:${(site.address() as AddressInfo).port}/`;
  const fetched = (target: string, options: object): string =>
    `fetch(${JSON.stringify(target)}, ${JSON.stringify(options)}).then(async (answer) => answer.type + answer.status + await answer.text(), String)`;

  test(
    'cannot modify data by posting a form or plain text',
    async () => {
      const target = `http://127.0.0.1:${grove.port}${path}/SetData`;
      for (const enctype of ['text/plain', 'application/x-www-form-urlencoded', 'multipart/form-data']) {
        const result = await seenFrom(
          otherSite(),
          `new Promise((resolve) => {
          const frame = Object.assign(document.createElement('iframe'), { name: 'answer' });
          const form = Object.assign(document.createElement('form'), { method: 'post', target: 'answer', enctype: '${enctype}', action: '${target}' });
          // As text/plain a form sends the name, "=" and the value: here JSON, with an "=" of the data.
          const [name, value] = ${JSON.stringify([change.slice(0, change.lastIndexOf('=')), change.slice(change.lastIndexOf('=') + 1)])};
          form.append(Object.assign(document.createElement('input'), { name, value }));
          document.body.append(frame, form);
          frame.onload = () => { try { resolve(frame.contentDocument?.body?.textContent ?? 'unreadable'); } catch { resolve('unreadable'); } };
          form.submit();
        })`,
        );
        expect(result).not.toContain('secret');
      }
      const sent = await seenFrom(
        otherSite(),
        fetched(target, { method: 'POST', mode: 'no-cors', headers: { 'content-type': 'text/plain' }, body: change }),
      );
      expect(sent).toContain('Failed to fetch');
    },
    minutes,
  );

  test(
    'cannot read or modify data with fetch',
    async () => {
      const headers = { 'content-type': 'application/json' };
      for (const host of ['127.0.0.1', 'localhost']) {
        for (const [method, body] of [
          ['SetData', change],
          ['GetData', '{"path":"/kept"}'],
        ] as const) {
          const options = { method: 'POST', headers, body, credentials: 'include' };
          expect(await seenFrom(otherSite(), fetched(`http://${host}:${grove.port}${path}/${method}`, options))).toContain(
            'Failed to fetch',
          );
        }
      }
    },
    minutes,
  );

  test(
    'cannot reach the console through DNS rebinding',
    async () => {
      const rebound = `http://rebound.example:${grove.port}`;
      const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"path":"/kept"}' };
      const result = await seenFrom(`${rebound}/`, fetched(`${rebound}${path}/GetData`, options));
      expect(result).toContain('421');
      expect(result).not.toContain(Buffer.from('secret').toString('base64'));
    },
    minutes,
  );

  const replicaAt = (host: string): string => `http://${cluster.endpoint(1).replace('127.0.0.1', host)}`;

  test('cannot read a znode through DNS rebinding by imitating a proxy or a tool', async () => {
    const listed = 'grove.listed.example';
    const proxy = { 'x-forwarded-proto': 'https', 'x-forwarded-host': listed, forwarded: `proto=https;host=${listed}`, host: listed };
    const tool = { 'accept-encoding': 'gzip', 'accept-language': '', accept: '', 'sec-fetch-site': 'none' };
    const attempts = [{}, proxy, tool, { ...tool, range: 'bytes=0-' }, { ...tool, range: '' }].flatMap((headers) =>
      ['GET', 'HEAD'].map((method) => fetched('/v1/nodes/kept', { method, headers, referrerPolicy: 'no-referrer' })),
    );
    // Other browsers let a page set User-Agent.
    const page = await browser.newPage({ userAgent: 'curl/8.0.0' });
    const resultsAt = async (host: string): Promise<string[]> => {
      await page.goto(replicaAt(host));
      return page.evaluate<string[]>(`Promise.all([${attempts.join()}])`);
    };
    // The same requests succeed under a listed name, whose DNS another site does not control.
    expect(new Set(await resultsAt(listed))).toEqual(new Set(['basic200secret', 'basic200']));
    for (const host of ['rebound.example', 'unlisted.example', `${listed}.rebound.example`])
      for (const result of await resultsAt(host)) expect(result).toMatch(/^basic403($|NOAUTH: .*--allowed-hosts)/);
    await page.close();
  });

  test('cannot read or write a znode at a name in --allowed-hosts', async () => {
    const target = `${replicaAt('grove.listed.example')}/v1/nodes/kept`;
    for (const options of [{}, { mode: 'no-cors' }, { method: 'PUT', body: 'changed' }])
      expect(await seenFrom(otherSite(), fetched(target, options))).toContain('Failed to fetch');
  });

  test(
    'cannot embed the console in a frame',
    async () => {
      const page = await person.newPage();
      await page.goto(otherSite());
      await page.evaluate(`new Promise((resolve) => {
        const frame = document.createElement('iframe');
        frame.src = 'http://127.0.0.1:${grove.port}/';
        frame.onload = resolve;
        document.body.append(frame);
      })`);
      const [, framed] = page.frames();
      expect(framed).toBeDefined();
      expect(await framed?.title()).not.toBe('Grove');
      await page.close();
    },
    minutes,
  );
});
