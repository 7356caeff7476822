import type { ReplicaStatus } from '@grove/typescript';
import { colored, textOf, type Piece } from './piece';
import { table, type Table } from './table';
import { textWidth } from './text-width';

/** The status of a replica, its address, and the endpoint that relayed the request, if any. */
export interface StatusRow extends ReplicaStatus {
  readonly endpoint: string;
  readonly via: string | null;
}

const TERMINAL_COLUMNS = 100;
const COLUMN_GAP = 2;

/** The columns, in the order of piped output, which scripts parse. */
const CELLS = {
  ENDPOINT: (row) => row.endpoint,
  REPLICA: (row) => String(row.replica),
  ROLE: roleOf,
  TERM: (row) => String(row.term),
  LEADER: (row) => (row.leader === 0 ? '-' : String(row.leader)),
  COMMITTED: (row) => String(row.commitIndex),
  APPLIED: (row) => String(row.appliedIndex),
  ZNODES: (row) => String(row.znodes),
  SESSIONS: (row) => String(row.sessions),
  WATCHES: (row) => String(row.watches),
  CONNECTIONS: (row) => String(row.connections),
  VERSION: (row) => row.version,
  DIGEST: (row) => `${row.digest}@${row.digestZxid}`,
  LEVEL: (row) => String(row.featureLevel),
  CLUSTER: (row) => row.clusterId ?? '-',
  VIA: (row) => row.via ?? '-',
} satisfies Record<string, (row: StatusRow) => Piece>;

type Column = keyof typeof CELLS;

const REPLICATION: readonly Column[] = ['ROLE', 'TERM', 'LEADER', 'COMMITTED', 'APPLIED', 'DIGEST'];
/** The addresses come last, so that long host names move to a table of their own. */
const PROCESS: readonly Column[] = ['VERSION', 'LEVEL', 'ZNODES', 'SESSIONS', 'WATCHES', 'CONNECTIONS', 'ENDPOINT', 'VIA'];

/** Returns one table with a line for each replica, for a pipe. */
export function wideStatus(rows: readonly StatusRow[]): Table {
  return tableOf(rows, withoutUnused(rows, Object.keys(CELLS) as Column[]));
}

/** Returns the same values as `wideStatus` in several tables that fit a terminal. A cluster ID that all replicas report is shown once. */
export function narrowStatus(rows: readonly StatusRow[]): (Table | string)[] {
  const [clusterId, ...otherIds] = new Set(rows.map(CELLS.CLUSTER));
  const groups = [REPLICATION, withoutUnused(rows, otherIds.length === 0 ? PROCESS : [...PROCESS, 'CLUSTER'])];
  const tables = groups.flatMap((columns) => splitToFit(rows, columns)).map((columns) => tableOf(rows, columns));
  const parts = otherIds.length === 0 ? [...tables, `Cluster ID: ${clusterId}\n`] : tables;
  return parts.flatMap((part) => ['\n', part]).slice(1);
}

function withoutUnused(rows: readonly StatusRow[], columns: readonly Column[]): Column[] {
  return columns.filter((column) => column !== 'VIA' || rows.some(({ via }) => via !== null));
}

/** Distributes the columns over tables that each begin with REPLICA. Values are never shortened, so that addresses can be copied. */
function splitToFit(rows: readonly StatusRow[], columns: readonly Column[]): Column[][] {
  const widthOf = (column: Column): number => Math.max(column.length, ...rows.map((row) => textWidth(textOf(CELLS[column](row)))));
  const fits = (line: readonly Column[]): boolean =>
    line.reduce((sum, column) => sum + widthOf(column), COLUMN_GAP * (line.length - 1)) <= TERMINAL_COLUMNS;
  const tables: Column[][] = [];
  for (const column of columns) {
    const last = tables.at(-1);
    if (last !== undefined && fits([...last, column])) last.push(column);
    else tables.push(['REPLICA', column]);
  }
  return tables;
}

function tableOf(rows: readonly StatusRow[], columns: readonly Column[]): Table {
  return table([columns, ...rows.map((row) => columns.map((column) => CELLS[column](row)))]);
}

function roleOf({ role, observer }: ReplicaStatus): Piece {
  if (observer === true) return colored('cyan', 'observer');
  if (role === 'leader') return colored('green', role);
  return role === 'follower' ? role : colored('yellow', role);
}
