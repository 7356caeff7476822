/** A closed-loop workload: a session sends a new request for each response. */
export interface Workload {
  readonly name: string;
  /** Size of each znode's data, in bytes. */
  readonly dataBytes: number;
  /** Fraction of requests that are reads, from 0 to 1. The rest are setData. */
  readonly readShare: number;
  readonly sessions: number;
  /** Outstanding requests per session. */
  readonly outstanding: number;
  /** The server that sessions connect to. Defaults to all servers, round-robin. */
  readonly at?: 'leader' | 'follower';
}

/** Number of znodes that the requests pick from at random. */
export const ZNODES = 1_000;

export const SIZES = [100, 1024] as const;

const MIXES = [
  { label: 'read', readShare: 1 },
  { label: '90/10', readShare: 0.9 },
  { label: 'write', readShare: 0 },
] as const;

/**
 * The concurrency settings to test. Settings with many sessions and many outstanding requests measure throughput. Settings with a single
 * outstanding request measure latency.
 */
const SHAPES: readonly Pick<Workload, 'sessions' | 'outstanding' | 'at'>[] = [
  { sessions: 30, outstanding: 100 },
  { sessions: 300, outstanding: 10 },
  { sessions: 1, outstanding: 1, at: 'leader' },
  { sessions: 1, outstanding: 1, at: 'follower' },
];

export const WORKLOADS: readonly Workload[] = SHAPES.flatMap((shape) =>
  SIZES.flatMap((dataBytes) => MIXES.map(({ label, readShare }) => workload(label, dataBytes, readShare, shape))),
);

/** The workloads for --quick: six for throughput and one for write latency. */
export const QUICK_WORKLOADS: readonly Workload[] = WORKLOADS.filter(
  ({ sessions, dataBytes, readShare }) => sessions === 30 || (sessions === 1 && dataBytes === 100 && readShare === 0),
);

export function workload(
  label: string,
  dataBytes: number,
  readShare: number,
  shape: Pick<Workload, 'sessions' | 'outstanding' | 'at'>,
): Workload {
  const size = dataBytes === 1024 ? '1 KiB' : `${dataBytes} B`;
  const where = shape.at === undefined ? '' : ` at the ${shape.at}`;
  return { name: `${label} ${size} ${shape.sessions}x${shape.outstanding}${where}`, dataBytes, readShare, ...shape };
}

/** Returns the workloads whose name contains any of the comma-separated texts. */
export function selected(workloads: readonly Workload[], only: string): Workload[] {
  return workloads.filter(({ name }) => only.split(',').some((text) => name.includes(text)));
}

/** Returns the paths that workloads with this data size use: a parent znode and its `ZNODES` children. */
export function znodePaths(dataBytes: number): { readonly parent: string; readonly paths: readonly string[] } {
  const parent = `/bench-${dataBytes}`;
  return { parent, paths: Array.from({ length: ZNODES }, (_, n) => `${parent}/n${String(n).padStart(4, '0')}`) };
}
