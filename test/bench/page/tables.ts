import { shown, TOTAL, type Row } from '../report';

interface Column {
  readonly title: string;
  readonly target: string;
  readonly metric: string;
}

/** A table with one line per workload of a suite, or per metric if `columns` is absent. */
interface TableSpec {
  readonly suite: string;
  /** Selects the workloads whose name contains this text. */
  readonly only?: string;
  readonly columns?: readonly Column[];
  /** The metrics to show for Grove and ZooKeeper. Without it, all metrics of the only target are shown. */
  readonly compared?: readonly string[];
}

const column = (title: string, target: string, metric: string): Column => ({ title, target, metric });
const systems = (metric: string, ...names: readonly string[]): Column[] => names.map((name) => column(name, name.toLowerCase(), metric));
const over = (name: string, metric: string): Column => column(`Grove / ${name}`, 'grove', `${metric} / ${name.toLowerCase()}`);
const pair = (title: string, metric: string): Column[] =>
  systems(metric, 'Grove', 'ZooKeeper').map((one) => ({ ...one, title: `${title}, ${one.title}` }));
const holders = (metric: string): Column[] => [
  column('Grove, native', 'grove', metric),
  column('Grove, Curator', 'grove-zookeeper', metric),
  column('ZooKeeper, Curator', 'zookeeper', metric),
];

/** The generated tables of docs/benchmarks.md, by the name in their marker. */
const TABLES: Readonly<Record<string, TableSpec>> = {
  everyday: {
    suite: 'everyday',
    only: 'Java, after 5 min',
    compared: ['read p50', 'read p99', 'write p50', 'write p99', 'watch p50', 'lock p50', 'cpu of all servers', 'memory per server'],
  },
  'idle-sessions': { suite: 'everyday', only: 'Java, idle sessions', compared: ['cpu of all servers'] },
  'cpu-per-read': {
    suite: 'mix',
    only: 'at the',
    columns: [...systems('server cpu', 'Grove', 'ZooKeeper'), over('ZooKeeper', 'server cpu')],
  },
  failures: {
    suite: 'failures',
    columns: [...pair('Median rate', 'median second'), ...pair('Longest gap', 'longest time without a response')],
  },
  throughput: {
    suite: 'throughput',
    only: '30x100',
    columns: [...systems('throughput', 'Grove', 'ZooKeeper', 'etcd'), over('ZooKeeper', 'throughput')],
  },
  latency: {
    suite: 'throughput',
    only: '1x1',
    columns: [
      ...systems('latency p50', 'Grove', 'ZooKeeper', 'etcd'),
      over('ZooKeeper', 'latency p50'),
      column('Server CPU, Grove / ZooKeeper', 'grove', 'server cpu / zookeeper'),
    ],
  },
  unary: {
    suite: 'unary',
    columns: [
      ...systems('throughput', 'Grove', 'etcd'),
      over('etcd', 'throughput'),
      column('Server CPU, Grove / etcd', 'grove', 'server cpu / etcd'),
    ],
  },
  zones: { suite: 'zones', columns: [...systems('latency p50', 'Grove', 'ZooKeeper'), over('ZooKeeper', 'latency p50')] },
  features: {
    suite: 'compare',
    columns: [
      column('TLS', 'grove-tls', 'throughput / grove'),
      column('ACLs and quotas', 'grove-quotas', 'throughput / grove'),
      column('1,000 rules and the audit log', 'grove-access', 'throughput / grove'),
    ],
  },
  isolation: {
    suite: 'isolation',
    columns: [
      column('p99 by default', 'grove', 'latency p99'),
      column('Default / no flood', 'grove', 'latency p99 / alone'),
      column('p99 with limits', 'grove-limits', 'latency p99'),
      column('With limits / no flood', 'grove-limits', 'latency p99 / alone'),
    ],
  },
  failover: { suite: 'recovery', columns: systems('time to the next accepted write', 'Grove', 'ZooKeeper', 'etcd') },
  stalls: {
    suite: 'stalls',
    columns: [
      ...systems('longest stall', 'Grove', 'ZooKeeper'),
      ...['Grove', 'ZooKeeper'].map((name) => column(`Disconnected, ${name}`, name.toLowerCase(), 'clients disconnected')),
    ],
  },
  'disturbances-leaderships': { suite: 'disturbances', columns: holders('lost leaderships') },
  'disturbances-slowest-write': { suite: 'disturbances', columns: holders('slowest write') },
  fleet: { suite: 'fleet' },
  locks: { suite: 'locks', columns: [column('Time', 'grove', 'time')] },
  discovery: {
    suite: 'discovery',
    columns: [column('Time', 'grove', 'time'), column('Server CPU', 'grove', 'server cpu'), column('Client CPU', 'grove', 'client cpu')],
  },
  'idle-cpu': {
    suite: 'idle',
    columns: [...systems('cpu of all servers', 'Grove', 'ZooKeeper', 'etcd'), over('etcd', 'cpu of all servers')],
  },
  'idle-memory': { suite: 'idle', columns: systems('memory per server', 'Grove', 'ZooKeeper', 'etcd') },
};

/** Replaces the text between each pair of `<!-- table: NAME -->` and `<!-- end -->` markers. @throws Error if a table has no results. */
export function withTables(page: string, rows: readonly Row[]): string {
  return page.replaceAll(/<!-- table: (\S+) -->\n[^]*?<!-- end -->/g, (_match, name: string) => {
    const spec = TABLES[name];
    const own = rows.filter(({ suite, workload }) => suite === spec?.suite && workload.includes(spec.only ?? ''));
    if (spec === undefined || own.length === 0) throw new Error(`there are no results for the table "${name}"`);
    const [head = [], ...body] = spec.columns === undefined ? byMetric(own, spec.compared) : byWorkload(own, spec.columns);
    const lines = [head, head.map(() => '---'), ...body].map((cells) => `| ${cells.join(' | ')} |`);
    return `<!-- table: ${name} -->\n\n${lines.join('\n')}\n\n<!-- end -->`;
  });
}

function byWorkload(rows: readonly Row[], columns: readonly Column[]): string[][] {
  const cellsOf = (workload: string): string[] => {
    const own = rows.filter((row) => row.workload === workload);
    return columns.map((each) => cellIn(own, each));
  };
  const hasResult = (workload: string): boolean => cellsOf(workload).some((text) => text !== '' && text !== '0');
  const workloads = [...new Set(rows.map(({ workload }) => workload))].filter(hasResult);
  return [['Workload', ...columns.map(({ title }) => title)], ...workloads.map((workload) => [workload, ...cellsOf(workload)])];
}

function byMetric(rows: readonly Row[], compared: readonly string[] | undefined): string[][] {
  if (compared === undefined) return [['Measurement', 'Result'], ...rows.map((row) => [row.metric, cell(row)])];
  const cellsOf = (metric: string): string[] =>
    [...systems(metric, 'Grove', 'ZooKeeper'), over('ZooKeeper', metric)].map((each) => cellIn(rows, each));
  return [['Measurement', 'Grove', 'ZooKeeper', 'Grove / ZooKeeper'], ...compared.map((metric) => [metric, ...cellsOf(metric)])];
}

function cellIn(rows: readonly Row[], { target, metric }: Column): string {
  return cell(rows.find((row) => row.target === target && row.metric === metric));
}

/** Absolute throughput is shown without its range, to keep the tables narrow. */
function cell(row: Row | undefined): string {
  if (row === undefined) return '';
  const { median, min, max, unit } = row;
  if (unit === TOTAL) return String(median);
  const text = (value: number): string => (value === 0 || unit.startsWith('of ') ? String(value) : shown(value));
  const range = min === max || unit === 'op/s' ? '' : ` (${text(min)}–${text(max)})`;
  return `${text(median)}${unit === 'x' ? '' : ` ${unit}`}${range}`;
}
