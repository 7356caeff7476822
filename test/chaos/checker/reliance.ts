import type { ClientHistory } from './history';

/** A range of history positions, excluding `to`. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

const DOUBTS: ReadonlySet<string> = new Set(['SUSPENDED', 'CONNECTED_READ_ONLY', 'EXPIRED', 'CLOSED', 'AUTH_FAILED']);

/**
 * Returns the spans in which a client would act as the owner of its ephemeral znodes: it is running, and the client library has not
 * reported that the session may have expired.
 */
export function spansOfReliance({ states, pauses }: ClientHistory): Span[] {
  const spans: Span[] = [];
  let [isDoubting, isPaused, from] = [false, false, 0];
  for (const line of [...states, ...pauses].sort((a, b) => a.position - b.position)) {
    if (!isDoubting && !isPaused) spans.push({ from, to: line.position });
    if (line.type === 'pause') ({ isPaused } = line);
    else if (line.state !== 'dialling') isDoubting = DOUBTS.has(line.state);
    from = line.position;
  }
  return isDoubting || isPaused ? spans : [...spans, { from, to: Infinity }];
}
