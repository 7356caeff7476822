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

describeInBrowser("a page that calls a replica's client port", () => {
  let site: Server;
  let cluster: GroveCluster;
  let client: UnaryClient;
  let browser: Browser;
  /** `foreign` and `allowed` are two different origins that belong to the same site. The replica's settings permit only `allowed`. */
  let foreign: string;
  let allowed: string;

  beforeAll(async () => {
    site = createServer((_, response) => response.setHeader('content-type', 'text/html').end('<title>a site</title>'));
    await new Promise<void>((resolve) => site.listen(0, '127.0.0.1', resolve));
    const { port } = site.address() as AddressInfo;
    foreign = `http://127.0.0.1:${port}`;
    allowed = `http://localhost:${port}`;
    cluster = await GroveCluster.start({ name: 'replica-port', replicas: 1, flags: { 'browser-origins': allowed } });
    client = new UnaryClient(cluster.endpoint(1));
    await client.create('/kept', Buffer.from('secret'));
    // Simulate DNS rebinding: resolve a foreign name to loopback.
    browser = await startBrowser('--host-resolver-rules=MAP rebound.example 127.0.0.1');
  }, 2 * minutes);
  afterAll(async () => {
    await browser.close();
    client.close();
    await cluster.close();
    site.close();
  }, minutes);

  /** Runs a script on a page at `from` and returns its result. */
  async function seen(from: string, script: string): Promise<string> {
    const page = await browser.newPage();
    try {
      await page.goto(from);
      return String(await page.evaluate(script));
    } finally {
      await page.close();
    }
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
});
