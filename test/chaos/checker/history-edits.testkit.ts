import type { Line, Operation } from './history';
import { namesOf } from './page';
import type { Rule } from './report';

/** An edit that makes a valid history invalid. */

export type Change = (lines: Line[]) => void;
/** A test case: its description, the rule that must detect the defect, and the edit that introduces it. */
export type Defect = readonly [string, Rule, Change];
export type ResponseLine = Extract<Line, { readonly type: 'answer' }>;
export type CallLine = Extract<Line, { readonly type: 'call' }>;

export function callOf(lines: readonly Line[], response: ResponseLine): CallLine {
  const call = lines.find((line): line is CallLine => line.type === 'call' && line.client === response.client && line.id === response.id);
  if (call === undefined) throw new Error('response has no matching call');
  return call;
}

/** Returns the positions of the responses that match the predicate `fits`. */
export function answers(lines: readonly Line[], fits: (operation: Operation, response: ResponseLine, call: CallLine) => boolean): number[] {
  const calls = new Map<string, CallLine>();
  return lines.flatMap((line, at) => {
    if (line.type === 'call') calls.set(`${line.client}/${line.id}`, line);
    if (line.type !== 'answer') return [];
    const call = calls.get(`${line.client}/${line.id}`) ?? callOf(lines, line);
    // Skip calls that have a request ID. Such a call may have been retried, in which case introducing a defect would require editing
    // several history lines.
    return call.requestId === undefined && fits(call.operation, line, call) ? [at] : [];
  });
}

export function middle(positions: readonly number[]): number {
  const at = positions[Math.floor(positions.length / 2)];
  if (at === undefined) throw new Error('the history has no matching line to edit');
  return at;
}

export function edit<Type extends Line['type']>(
  lines: Line[],
  at: number,
  type: Type,
  with_: (line: Extract<Line, { type: Type }>) => Line,
): void {
  const line = lines[at];
  if (line?.type !== type) throw new Error(`line ${at} is not of type ${type}`);
  lines[at] = with_(line as Extract<Line, { type: Type }>);
}

export const isGood = (response: ResponseLine): boolean => response.code === 0;

export function withoutZxid(lines: Line[], zxid: number): void {
  for (let at = lines.length - 1; at >= 0; at--) {
    const line = lines[at];
    if ((line?.type === 'change' || line?.type === 'event') && line.zxid === zxid) lines.splice(at, 1);
  }
}

export function isLastPage(operation: Operation, { outcome }: ResponseLine): boolean {
  const isPaged = operation.type === 'getChildren' && operation.pageToken !== undefined;
  return isPaged && outcome.nextPageToken === undefined && namesOf(outcome).length > 0;
}

/** Finds the response to a retried unary create. */
export function findRetry(lines: readonly Line[]): { readonly at: number } {
  const seen = new Set<string>();
  const call = lines.find((line): line is CallLine => {
    if (line.type !== 'call' || line.requestId === undefined || line.operation.type !== 'create') return false;
    if (seen.has(line.requestId)) return true;
    seen.add(line.requestId);
    return false;
  });
  const at = lines.findIndex((line) => line.type === 'answer' && line.client === call?.client && line.id === call.id);
  if (at < 0) throw new Error('the history has no retried call');
  return { at };
}

export function eventsWhere(lines: readonly Line[], fits: (operation: Operation) => boolean): number[] {
  const operations = new Map(
    lines.flatMap((line) => (line.type === 'call' ? [[`${line.client}/${line.id}`, line.operation] as const] : [])),
  );
  return lines.flatMap((line, at) => {
    const operation = line.type === 'event' ? operations.get(`${line.client}/${line.watch}`) : undefined;
    return operation !== undefined && fits(operation) ? [at] : [];
  });
}

export function persistentWatchEvents(lines: readonly Line[]): number[] {
  return eventsWhere(lines, (operation) => operation.type === 'addWatch');
}

export function oneShotEvents(lines: readonly Line[]): number[] {
  return eventsWhere(lines, (operation) => operation.type === 'getData');
}
