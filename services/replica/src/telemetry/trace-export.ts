import { randomBytes } from 'node:crypto';
import type { SlowRequest } from '@grove/engine';

const SEND_EVERY_MS = 2_000;
const SEND_TIMEOUT_MS = 5_000;
/** Maximum number of queued traces. Further traces are dropped. */
const WAITING_MAX = 100;

export interface TraceSource {
  readonly cluster: string;
  readonly replica: number;
  readonly version: string;
}

interface Attribute {
  readonly key: string;
  readonly value: { readonly stringValue: string } | { readonly intValue: string };
}

interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly kind: number;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: readonly Attribute[];
}

/** Values of OTLP's SpanKind enum. */
const INTERNAL = 1;
const SERVER = 2;

/** Exports slow requests as traces, using OTLP over HTTP with JSON. Each request is a span with one child span per phase. */
export class TraceExporter {
  private waiting: Span[][] = [];
  private timer: NodeJS.Timeout | null = null;
  private hasFailed = false;

  constructor(
    /** The collector's URL, such as http://HOST:4318. */
    private readonly endpoint: string,
    private readonly source: TraceSource,
    /** Called when an export fails. Further failures are not reported until an export has succeeded. */
    private readonly onFailure: (reason: string) => void,
  ) {}

  add(request: SlowRequest, endedAtMs: number): void {
    if (this.waiting.length >= WAITING_MAX) return;
    this.waiting.push(spansOf(request, endedAtMs));
    this.timer ??= setTimeout(() => void this.send(), SEND_EVERY_MS).unref();
  }

  stop(): void {
    if (this.timer !== null) clearTimeout(this.timer);
  }

  private async send(): Promise<void> {
    const spans = this.waiting.flat();
    this.waiting = [];
    this.timer = null;
    try {
      const response = await fetch(`${this.endpoint.replace(/\/+$/, '')}/v1/traces`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(this.batch(spans)),
        signal: AbortSignal.timeout(SEND_TIMEOUT_MS),
      });
      await response.arrayBuffer();
      if (!response.ok) throw new Error(`the collector returned HTTP status ${response.status}`);
      this.hasFailed = false;
    } catch (error) {
      if (!this.hasFailed) this.onFailure(reasonOf(error));
      this.hasFailed = true;
    }
  }

  private batch(spans: readonly Span[]): unknown {
    const { cluster, replica, version } = this.source;
    const attributes = [
      text('service.name', 'grove'),
      text('service.namespace', cluster),
      text('service.instance.id', String(replica)),
      text('service.version', version),
    ];
    return { resourceSpans: [{ resource: { attributes }, scopeSpans: [{ scope: { name: 'grove', version }, spans }] }] };
  }
}

function spansOf({ operation, path, sessionId, address, ms, parts, diskMs }: SlowRequest, endedAtMs: number): Span[] {
  const traceId = randomBytes(16).toString('hex');
  const parentSpanId = randomBytes(8).toString('hex');
  let fromMs = endedAtMs - ms;
  const rootSpan: Span = {
    traceId,
    spanId: parentSpanId,
    name: operation,
    kind: SERVER,
    startTimeUnixNano: nanoseconds(fromMs),
    endTimeUnixNano: nanoseconds(endedAtMs),
    attributes: [
      ...(path === '' ? [] : [text('grove.path', path)]),
      ...(sessionId === 0 ? [] : [{ key: 'grove.session', value: { intValue: String(sessionId) } }]),
      ...(address === '' ? [] : [text('client.address', address)]),
      ...(diskMs === null ? [] : [{ key: 'grove.disk_ms', value: { intValue: String(Math.round(diskMs)) } }]),
    ],
  };
  const below = parts.map((part): Span => {
    const startTimeUnixNano = nanoseconds(fromMs);
    fromMs += part.ms;
    const spanId = randomBytes(8).toString('hex');
    const endTimeUnixNano = nanoseconds(fromMs);
    return { traceId, spanId, parentSpanId, name: part.name, kind: INTERNAL, startTimeUnixNano, endTimeUnixNano, attributes: [] };
  });
  return [rootSpan, ...below];
}

function text(key: string, stringValue: string): Attribute {
  return { key, value: { stringValue } };
}

/** Converts milliseconds to nanoseconds. The result is a string, because nanosecond timestamps exceed the safe integer range. */
function nanoseconds(ms: number): string {
  return String(BigInt(Math.round(ms * 1_000)) * 1_000n);
}

/** Returns the message of the error's underlying cause, because `fetch` rejects with a generic error that wraps the real one. */
function reasonOf(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return cause instanceof Error ? cause.message : String(cause);
}
