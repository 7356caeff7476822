import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser } from 'playwright-core';
import { GroveCluster } from '../cluster/grove-cluster';
import { UnaryClient } from '../cluster/unary-client';
import { describeInBrowser, startBrowser } from './chromium';

const minutes = 60_000;
const service = '/grove.v1.CoordinationService';
const reading = JSON.stringify({ path: '/kept' });
const change = JSON.stringify({ path: '/kept', data: Buffer.from('changed').toString('base64') });
const secret = Buffer.from('secret').toString('base64');
const activeContent: Readonly<Record<string, string>> = {
  'a.js': 'top.postMessage("script", "*")',
  'a.css': 'body { color: rgb(1, 2, 3) }',
  'a.svg': '<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7"/>',
  'a.html': '<!doctype html><title>stored</title><script>top.postMessage("frame", "*")</script>',
};
const contentTypes: Readonly<Record<string, string>> = { 'a.js': 'text/javascript', 'a.css': 'text/css', 'a.svg': 'image/svg+xml' };

describeInBrowser("a page that calls a replica's client port", () => {
  let site: Server;
  let cluster: GroveCluster;
  let client: UnaryClient;
  let browser: Browser;
  /** `foreign` and `allowed` are two different origins that belong to the same site. The replica's settings permit only `allowed`. */
  let foreign: string;
  let allowed: string;

  beforeAll(async () => {
    site = createServer(({ url = '' }, response) => {
      const name = url.slice(1);
      response.setHeader('content-type', contentTypes[name] ?? 'text/html').end(activeContent[name] ?? '<title>a site</title>');
    });
    await new Promise<void>((resolve) => site.listen(0, '127.0.0.1', resolve));
    const { port } = site.address() as AddressInfo;
    foreign = `http://127.0.0.1:${port}`;
    allowed = `http://localhost:${port}`;
    cluster = await GroveCluster.start({ name: 'replica-port', replicas: 1, flags: { 'browser-origins': allowed } });
    client = new UnaryClient(cluster.endpoint(1));
    await client.create('/kept', Buffer.from('secret'));
    for (const [name, data] of Object.entries(activeContent)) await client.create(`/${name}`, Buffer.from(data));
    // Simulate DNS rebinding: resolve foreign names to loopback.
    browser = await startBrowser('--host-resolver-rules=MAP *.example 127.0.0.1, MAP private.internal 127.0.0.1', '--no-proxy-server');
  }, 2 * minutes);
  afterAll(async () => {
    await browser.close();
    client.close();
    await cluster.close();
    site.close();
  }, minutes);

  /** Runs a script on a page at `from` and returns its result. */
  async function seen(from: string, script: string): Promise<string> {
    await using page = await browser.newPage();
    await page.goto(from);
    return String(await page.evaluate(script));
  }

  const fetched = (host: string, method: string, body: string, options: object): string =>
    `fetch(${JSON.stringify(`http://${host}${service}/${method}`)}, ${JSON.stringify({ method: 'POST', body, ...options })})
      .then(async (answer) => answer.type + ' ' + answer.status + ' ' + await answer.text(), String)`;
  const json = { headers: { 'content-type': 'application/json' }, credentials: 'include' };

  async function expectUnchanged(): Promise<void> {
    const { data, stat } = await client.getData('/kept');
    expect([data.toString(), stat.version]).toEqual(['secret', 0]);
  }

  test.each(['text/plain', 'application/x-www-form-urlencoded', 'multipart/form-data'])(
    'cannot modify data with a form of type %s',
    async (enctype) => {
      const result = await seen(
        foreign,
        `new Promise((resolve) => {
          const frame = Object.assign(document.createElement('iframe'), { name: 'answer' });
          const action = 'http://${cluster.endpoint(1)}${service}/SetData';
          const form = Object.assign(document.createElement('form'), { method: 'post', target: 'answer', enctype: '${enctype}', action });
          // As text/plain this is JSON: the name, "=" and the value.
          const [name, value] = [${JSON.stringify(`${change.slice(0, -1)},"call":{"x":"`)}, '"}}'];
          form.append(Object.assign(document.createElement('input'), { name, value }));
          document.body.append(frame, form);
          frame.onload = () => resolve(frame.contentDocument === null ? 'an answer that it cannot read' : 'open');
          form.submit();
        })`,
      );
      expect(result).toBe('an answer that it cannot read');
      await expectUnchanged();
    },
    minutes,
  );

  test(
    'cannot read or modify data with fetch',
    async () => {
      const here = cluster.endpoint(1);
      for (const host of [here, here.replace('127.0.0.1', 'localhost')]) {
        for (const [method, body] of [
          ['SetData', change],
          ['GetData', reading],
        ] as const) {
          expect(await seen(foreign, fetched(host, method, body, json))).toContain('Failed to fetch');
          const plain = { mode: 'no-cors', headers: { 'content-type': 'text/plain' }, credentials: 'include' };
          expect(await seen(foreign, fetched(host, method, body, plain))).toBe('opaque 0 ');
        }
      }
      await expectUnchanged();
    },
    minutes,
  );

  test(
    'is rejected if it uses DNS rebinding',
    async () => {
      const host = cluster.endpoint(1).replace('127.0.0.1', 'rebound.example');
      for (const [method, body] of [
        ['SetData', change],
        ['GetData', reading],
      ] as const) {
        const result = await seen(`http://${host}/`, fetched(host, method, body, json));
        expect(result).toContain(' 403 ');
        expect(result).not.toContain(secret);
      }
      await expectUnchanged();
    },
    minutes,
  );

  test(
    'can read if the settings allow its origin',
    async () => {
      expect(await seen(allowed, fetched(cluster.endpoint(1), 'GetData', reading, json))).toContain(secret);
    },
    minutes,
  );

  /** Returns a script that embeds the active content from `base` in every way, and lists the ways that had an effect. */
  const embedding = (base: string): string => `(async () => {
    const isControl = ${String(base === foreign)};
    const effects = [];
    addEventListener('message', ({ data }) => effects.push(data));
    const add = (tag, attributes) => new Promise((resolve) => {
      const element = Object.assign(document.createElement(tag), attributes);
      element.onload = element.onerror = () => resolve(element);
      // A frame whose response becomes a download fires no event.
      if (tag === 'iframe' && !isControl) setTimeout(resolve, 1000);
      document.body.append(element);
    });
    const [image] = await Promise.all([
      add('img', { src: '${base}/a.svg' }),
      add('script', { src: '${base}/a.js' }),
      add('link', { rel: 'stylesheet', href: '${base}/a.css' }),
      add('iframe', { src: '${base}/a.html' }),
    ]);
    do await new Promise((resolve) => setTimeout(resolve, 100));
    while (isControl && !(effects.includes('frame') && effects.includes('script')));
    if (image.naturalWidth === 7) effects.push('image');
    if (getComputedStyle(document.body).color === 'rgb(1, 2, 3)') effects.push('style');
    for (const name of ['a.js', 'missing']) await fetch('${base}/' + name, { mode: 'no-cors' }).then(() => effects.push('probe'), () => {});
    await fetch('${base}/a.js').then(() => effects.push('read'), () => {});
    return [...new Set(effects)].sort().join();
  })()`;
  /** Chromium sends Sec-Fetch-Site to loopback, but not to a plaintext host such as `grove.example`. */
  const nodesAt = (host: string): string => `http://${cluster.endpoint(1).replace('127.0.0.1', host)}/v1/nodes`;

  test(
    'cannot embed, run or probe a znode',
    async () => {
      // The same content has every effect if an ordinary server serves it.
      expect(await seen(foreign, embedding(foreign))).toBe('frame,image,probe,read,script,style');
      for (const host of ['127.0.0.1', 'grove.example', 'private.internal'])
        expect([host, await seen(foreign, embedding(nodesAt(host)))]).toEqual([host, '']);
    },
    minutes,
  );

  test(
    'cannot navigate to a znode, and a URL that the user enters is only downloaded',
    async () => {
      const page = await browser.newPage();
      const url = `${nodesAt('127.0.0.1')}/a.html`;
      await page.goto(foreign);
      const [response] = await Promise.all([page.waitForResponse(url), page.evaluate(`void (location = '${url}')`)]);
      expect(response.status()).toBe(403);
      await page.waitForURL(url);
      const [download] = await Promise.all([page.waitForEvent('download'), page.goto(`${url}?stale`).catch(String)]);
      expect(download.suggestedFilename()).toBe('znode.bin');
      expect(await page.title()).not.toBe('stored');
      await page.close();
    },
    minutes,
  );

  test(
    'cannot read or write a znode through DNS rebinding, whatever headers it sets',
    async () => {
      const script = `Promise.all([
        {},
        { headers: { 'sec-fetch-site': 'none', 'accept-encoding': '', 'user-agent': 'curl', host: 'localhost', range: 'bytes=0-' } },
        { method: 'PUT', body: 'changed' },
        { method: 'DELETE' },
      ].map(async (options) => (await fetch('/v1/nodes/kept', { referrerPolicy: 'no-referrer', ...options })).status))`;
      expect(await seen(new URL(nodesAt('rebound.example')).origin, script)).toBe('403,403,403,403');
      await expectUnchanged();
    },
    minutes,
  );

  test(
    'can write a znode conditionally and read its ETag if the settings allow its origin',
    async () => {
      const script = `(async () => {
        const url = '${nodesAt('127.0.0.1')}/from-page';
        const created = await fetch(url, { method: 'PUT', body: 'one', headers: { 'if-none-match': '*' } });
        const updated = await fetch(url, { method: 'PUT', body: 'two', headers: { 'if-match': created.headers.get('etag') } });
        return [created.status, updated.status, await (await fetch(url)).text()];
      })()`;
      expect(await seen(allowed, script)).toBe('201,204,two');
    },
    minutes,
  );
});
