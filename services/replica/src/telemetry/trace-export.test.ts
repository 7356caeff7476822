import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { SlowRequest } from '@grove/engine';
import { TraceExporter } from './trace-export';

const request: SlowRequest = {
  operation: 'setData',
  path: '/a',
  sessionId: 12,
  address: '10.0.0.7:41000',
  ms: 800.5,
  parts: [
    { name: 'waiting', ms: 0.5 },
    { name: 'majority', ms: 800 },
  ],
  diskMs: 750.2,
  suppressedCount: 0,
};

let collector: Server;

async function listen(statusCode: number, received: (path: string, body: string) => void): Promise<string> {
  collector = createServer((incoming, response) => {
    let body = '';
    incoming.on('data', (part) => (body += String(part)));
    incoming.on('end', () => {
      response.writeHead(statusCode).end();
      received(incoming.url ?? '', body);
    });
  });
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(collector.address() as AddressInfo).port}/`;
}

afterEach(() => new Promise((resolve) => collector.close(resolve)));

test('a slow request is exported as a trace with one span per phase', async () => {
  const failures: string[] = [];
  const [path, body] = await new Promise<[string, string]>((resolve) => {
    void listen(200, (...args) => resolve(args)).then((endpoint) => {
      const traces = new TraceExporter(endpoint, { cluster: 'c', replica: 2, version: '1.0.0' }, (reason) => failures.push(reason));
      traces.add(request, 1_700_000_000_000);
    });
  });
  expect([path, failures]).toEqual(['/v1/traces', []]);
  const { resourceSpans } = JSON.parse(body) as {
    resourceSpans: [{ resource: { attributes: unknown[] }; scopeSpans: [{ spans: Record<string, unknown>[] }] }];
  };
  const [{ resource, scopeSpans }] = resourceSpans;
  expect(resource.attributes).toContainEqual({ key: 'service.instance.id', value: { stringValue: '2' } });
  const [rootSpan, first, second] = scopeSpans[0].spans;
  expect(rootSpan).toMatchObject({ name: 'setData', startTimeUnixNano: '1699999999199500000', endTimeUnixNano: '1700000000000000000' });
  expect(rootSpan?.['attributes']).toContainEqual({ key: 'grove.path', value: { stringValue: '/a' } });
  expect(first).toMatchObject({ name: 'waiting', parentSpanId: rootSpan?.['spanId'], traceId: rootSpan?.['traceId'] });
  expect(second).toMatchObject({ name: 'majority', startTimeUnixNano: first?.['endTimeUnixNano'], endTimeUnixNano: '1700000000000000000' });
});

test('a failing collector is reported once', async () => {
  const failures: string[] = [];
  let requestCount = 0;
  const endpoint = await listen(503, () => (requestCount += 1));
  const traces = new TraceExporter(endpoint, { cluster: 'c', replica: 2, version: '1.0.0' }, (reason) => failures.push(reason));
  for (let round = 1; round <= 2; round++) {
    traces.add(request, 0);
    while (requestCount < round) await new Promise((resolve) => setTimeout(resolve, 20));
  }
  expect(failures).toEqual(['the collector returned HTTP status 503']);
}, 15_000);
