import { Counter, type Registry } from 'prom-client';

/** A number of requests that have the same labels. */
export interface RequestCount<Protocol extends string = string> {
  readonly protocol: Protocol;
  readonly operation: string;
  readonly result: string;
  readonly count: number;
}

/** Exports the requests that the front ends count in plain integers. */
export class RequestCounter {
  /** Returns the requests that have ended since the previous call. Called during each scrape. */
  source: () => readonly RequestCount[] = () => [];

  constructor(registers: Registry[]) {
    const counter: Counter = new Counter({
      name: 'grove_requests_total',
      help: "Number of requests from this replica's clients, by `protocol` (session, grpc, connect, http or zookeeper), `operation` and `result` (OK or the error name).",
      labelNames: ['protocol', 'operation', 'result'],
      registers,
      collect: () => {
        for (const { count, ...labels } of this.source()) counter.inc(labels, count);
      },
    });
  }
}
