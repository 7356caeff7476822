import { ErrorCode } from '@grove/wire';
import { answers, callOf, edit, findRetry, isGood, isLastPage, middle, type ResponseLine, type Defect } from './history-edits.testkit';
import { isWrite, type Operation, type OperationOf, type Outcome } from './history';

/**
 * Defects to introduce into a valid history, in addition to those in `defects.testkit.ts`. They cover ACLs, quotas, pagination, request
 * IDs, read-only mode and watch management.
 */
export const operationDefects: readonly Defect[] = [
  [
    'a password digest is returned to a caller without ADMIN',
    'reads',
    (lines) => {
      const isMasked = (response: ResponseLine): boolean =>
        response.outcome.acl?.some(({ identity }) => identity.id.endsWith(':x')) === true;
      const at = lines.findIndex((line) => line.type === 'answer' && (isMasked(line) || line.outcome.acl !== undefined));
      edit(lines, at, 'answer', (line) => ({
        ...line,
        outcome: {
          ...line.outcome,
          acl: (line.outcome.acl ?? []).map((each) => ({ ...each, identity: { scheme: 'digest', id: 'alice:shown' } })),
        },
      }));
    },
  ],
  [
    'a caller is given the wrong identity',
    'reads',
    (lines) =>
      edit(lines, middle(answers(lines, (operation) => operation.type === 'whoAmI')), 'answer', (line) => ({
        ...line,
        outcome: { ...line.outcome, identities: [...(line.outcome.identities ?? []), { scheme: 'super', id: '' }] },
      })),
  ],
  [
    'a write that exceeds a hard quota succeeds',
    'quotas',
    (lines) =>
      edit(lines, middle(answers(lines, (_, response) => response.code === ErrorCode.QUOTAEXCEEDED)), 'answer', (line) => ({
        ...line,
        code: 0,
      })),
  ],
  [
    'a write within a hard quota is rejected',
    'quotas',
    (lines) => {
      const at = middle(
        answers(lines, (operation, response) => operation.type === 'create' && operation.path.startsWith('/quota/') && isGood(response)),
      );
      edit(lines, at, 'answer', (line) => ({ ...line, code: ErrorCode.QUOTAEXCEEDED, outcome: {} }));
    },
  ],
  [
    'a quota reports the wrong usage',
    'reads',
    (lines) =>
      edit(lines, middle(answers(lines, (operation) => operation.type === 'listQuotas')), 'answer', (line) => ({
        ...line,
        outcome: { ...line.outcome, quotas: (line.outcome.quotas ?? []).map((each) => ({ ...each, count: each.count + 1 })) },
      })),
  ],
  [
    'the last page omits a child',
    'pages',
    (lines) => {
      const at = middle(answers(lines, isLastPage));
      edit(lines, at, 'answer', (line) => ({ ...line, outcome: { ...line.outcome, children: [], entries: [] } }));
    },
  ],
  [
    'a child appears on two pages',
    'pages',
    (lines) => {
      const at = middle(answers(lines, isLastPage));
      const { pageToken } = callOf(lines, lines[at] as ResponseLine).operation as OperationOf<'getChildren'>;
      const before = lines.findIndex(
        (line, n) =>
          n < at &&
          line.type === 'answer' &&
          line.client === (lines[at] as ResponseLine).client &&
          line.outcome.nextPageToken === pageToken,
      );
      const { children, entries, stat } = (lines[before] as ResponseLine).outcome;
      // Reuse the earlier page's zxid, so that the duplicate is the only defect.
      const { zxid } = lines[before] as ResponseLine;
      edit(lines, at, 'answer', (line) => ({ ...line, zxid, outcome: { ...line.outcome, ...{ children, entries, stat } } as Outcome }));
    },
  ],
  [
    'a listing returns the wrong Stat for a child',
    'reads',
    (lines) => {
      const at = middle(answers(lines, (_, response) => response.outcome.entries?.some(({ stat }) => stat !== null) === true));
      edit(lines, at, 'answer', (line) => ({
        ...line,
        outcome: {
          ...line.outcome,
          entries: (line.outcome.entries ?? []).map((each) => ({ ...each, stat: each.stat && { ...each.stat, version: 77 } })),
        },
      }));
    },
  ],
  [
    'a page exceeds the requested size',
    'reads',
    (lines) => {
      const at = middle(
        answers(
          lines,
          (operation, { outcome }) =>
            operation.type === 'getChildren' && operation.pageSize !== undefined && outcome.children?.length === 2,
        ),
      );
      edit(lines, lines.indexOf(callOf(lines, lines[at] as ResponseLine)), 'call', (line) => ({
        ...line,
        operation: { ...line.operation, pageSize: 1 } as Operation,
      }));
    },
  ],
  [
    'a write with a request ID is applied twice',
    'request ids',
    (lines) => {
      const { at } = findRetry(lines);
      edit(lines, at, 'answer', (line) => ({ ...line, zxid: line.zxid + 1 }));
    },
  ],
  [
    'a retry with the same request ID returns a different result',
    'request ids',
    (lines) => {
      const { at } = findRetry(lines);
      edit(lines, at, 'answer', (line) => ({ ...line, outcome: { ...line.outcome, path: '/another' } }));
    },
  ],
  ['a write is needlessly refused as delayed', 'request ids', (lines) => void lines.push({ type: 'refusal', client: 1, id: 1 })],
  [
    'a replica without a leader accepts a write',
    'read-only',
    (lines) => {
      const at = middle(answers(lines, (operation, response) => isWrite(operation) && response.code === ErrorCode.NOTREADONLY));
      edit(lines, at, 'answer', (line) => ({ ...line, code: ErrorCode.NONODE }));
    },
  ],
  [
    'a read-write session gets a read-only error',
    'read-only',
    (lines) => {
      const readOnly = new Set(
        lines.flatMap((line) => (line.type === 'state' && line.state === 'CONNECTED_READ_ONLY' ? [line.client] : [])),
      );
      const at = middle(
        answers(
          lines,
          (operation, response, call) => operation.type === 'getData' && call.unary !== true && !readOnly.has(response.client),
        ),
      );
      edit(lines, at, 'answer', (line) => ({ ...line, code: ErrorCode.NOTREADONLY, outcome: {} }));
    },
  ],
  [
    'a replica without a leader returns data that was never written',
    'reads',
    (lines) => {
      const states = new Map<number, string>();
      const at = lines.findIndex((line) => {
        if (line.type === 'state') states.set(line.client, line.state);
        return line.type === 'answer' && states.get(line.client) === 'CONNECTED_READ_ONLY' && line.outcome.data !== undefined;
      });
      edit(lines, at, 'answer', (line) => ({ ...line, outcome: { ...line.outcome, data: 'never written' } }));
    },
  ],
  [
    'checkWatches finds a watch that was never set or has already fired',
    'held watches',
    (lines) =>
      edit(
        lines,
        middle(answers(lines, (operation, response) => operation.type === 'checkWatches' && response.code === ErrorCode.NOWATCHER)),
        'answer',
        (line) => ({ ...line, code: 0 }),
      ),
  ],
  [
    'checkWatches does not find an active watch',
    'held watches',
    (lines) =>
      edit(
        lines,
        middle(answers(lines, (operation, response) => operation.type === 'checkWatches' && isGood(response))),
        'answer',
        (line) => ({
          ...line,
          code: ErrorCode.NOWATCHER,
        }),
      ),
  ],
  [
    'a watch fires after it was removed',
    'held watches',
    (lines) => {
      const at = middle(answers(lines, (operation, response) => operation.type === 'removeWatches' && isGood(response)));
      const { client } = lines[at] as ResponseLine;
      const [event] = lines
        .filter((line, n) => n < at && line.type === 'event' && line.client === client && line.path === '/register/a')
        .reverse();
      if (event === undefined) throw new Error('the watch never fired');
      lines.splice(at + 1, 0, event);
    },
  ],
  [
    'a persistent watch reports truncated data',
    'watches',
    (lines) => {
      const at = middle(lines.flatMap((line, n) => (line.type === 'event' && (line.data ?? '') !== '' ? [n] : [])));
      edit(lines, at, 'event', (line) => ({ ...line, data: 'u' }));
    },
  ],
  [
    'a persistent watch reports the wrong previous data',
    'watches',
    (lines) => {
      const at = middle(lines.flatMap((line, n) => (line.type === 'event' && (line.previousData ?? '') !== '' ? [n] : [])));
      edit(lines, at, 'event', (line) => ({ ...line, previousData: 'u' }));
    },
  ],
  [
    'a persistent watch misses a childrenChanged event',
    'watches',
    (lines) => {
      const events = lines.flatMap((line, n) => (line.type === 'event' && line.event === 'childrenChanged' ? [n] : []));
      lines.splice(middle(events), 1);
    },
  ],
];
