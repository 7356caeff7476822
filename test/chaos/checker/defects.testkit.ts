import { ErrorCode } from '@grove/wire';
import {
  answers,
  callOf,
  edit,
  isGood,
  middle,
  oneShotEvents,
  persistentWatchEvents,
  withoutZxid,
  type ResponseLine,
  type Defect,
} from './history-edits.testkit';

/** Defects to introduce into a valid history, each with the rule that must detect it. */
export const defects: readonly Defect[] = [
  [
    'an acknowledged write is lost',
    'exactly once',
    (lines) => {
      const at = middle(answers(lines, (operation, response) => operation.type === 'create' && isGood(response)));
      withoutZxid(lines, (lines[at] as ResponseLine).zxid);
    },
  ],
  [
    'a write is applied twice',
    'exactly once',
    (lines) => {
      const at = middle(
        lines.flatMap((line, n) => (line.type === 'change' && line.path === '/register/a' && line.event === 'dataChanged' ? [n] : [])),
      );
      const change = lines[at];
      if (change?.type !== 'change') throw new Error('expected a change line');
      const last = Math.max(...lines.map((line) => ('zxid' in line ? line.zxid : 0)));
      lines.push({ ...change, zxid: last + 1 });
    },
  ],
  [
    'two writes have the same zxid',
    'total order',
    (lines) => {
      const writes = answers(lines, (operation, response) => operation.type === 'setData' && isGood(response));
      const other = (lines[middle(writes)] as ResponseLine).zxid;
      edit(lines, middle(writes) === writes[0] ? (writes[1] ?? 0) : (writes[0] ?? 0), 'answer', (line) => ({ ...line, zxid: other }));
    },
  ],
  [
    'a write returns the wrong version',
    'total order',
    (lines) => {
      const at = middle(answers(lines, (operation, response) => operation.type === 'setData' && isGood(response)));
      edit(lines, at, 'answer', (line) => ({
        ...line,
        outcome: { ...line.outcome, stat: line.outcome.stat ? { ...line.outcome.stat, version: line.outcome.stat.version + 1 } : null },
      }));
    },
  ],
  [
    'a failed write is reported as successful',
    'total order',
    (lines) =>
      edit(lines, middle(answers(lines, (_, response) => response.code === ErrorCode.NODEEXISTS)), 'answer', (line) => ({
        ...line,
        code: 0,
      })),
  ],
  [
    'a write is ordered before a write that completed before it was sent',
    'real-time order',
    (lines) => {
      const at = middle(answers(lines, (operation, response) => operation.type === 'setData' && isGood(response)));
      const call = callOf(lines, lines[at] as ResponseLine);
      const before = Math.max(
        ...answers(lines, (operation, response) => operation.type === 'setData' && isGood(response)).filter((n) => n < lines.indexOf(call)),
      );
      const { zxid } = lines[before] as ResponseLine;
      edit(lines, at, 'answer', (line) => ({ ...line, zxid: zxid - 1 }));
    },
  ],
  [
    'two responses of a session are swapped',
    'session order',
    (lines) => {
      for (let at = 0; at < lines.length; at++) {
        const line = lines[at];
        if (line?.type !== 'answer') continue;
        const next = lines.findIndex((other, n) => n > at && other.type === 'answer' && other.client === line.client);
        const other = lines[next];
        if (other?.type !== 'answer' || lines.indexOf(callOf(lines, other)) > at) continue;
        lines[at] = other;
        lines[next] = line;
        return;
      }
      throw new Error('no pair of responses to swap');
    },
  ],
  [
    'a session sees an older state than before',
    'session order',
    (lines) => {
      const at = middle(
        answers(
          lines,
          (operation, response) =>
            operation.type === 'getChildren' &&
            lines.some((line) => line.type === 'answer' && line.client === response.client && line.zxid < response.zxid),
        ),
      );
      edit(lines, at, 'answer', (line) => ({ ...line, zxid: 1 }));
    },
  ],
  [
    'a response is missing although later responses arrived',
    'session order',
    (lines) => {
      const at = middle(answers(lines, (operation) => operation.type === 'getChildren'));
      lines.splice(at, 1);
    },
  ],
  [
    'a read returns data that does not match its zxid',
    'reads',
    (lines) => {
      const at = middle(answers(lines, (operation, response) => operation.type === 'getData' && isGood(response)));
      edit(lines, at, 'answer', (line) => ({ ...line, outcome: { ...line.outcome, data: 'never written' } }));
    },
  ],
  [
    'getChildren omits a child',
    'reads',
    (lines) => {
      const at = middle(
        answers(
          lines,
          (operation, response) =>
            operation.type === 'getChildren' && operation.pageSize === undefined && (response.outcome.children?.length ?? 0) > 1,
        ),
      );
      edit(lines, at, 'answer', (line) => ({ ...line, outcome: { ...line.outcome, children: line.outcome.children?.slice(1) ?? [] } }));
    },
  ],
  [
    'a linearizable read returns data from a stale zxid',
    'fresh reads',
    (lines) => {
      const at = middle(answers(lines, (_, response, call) => call.linearizable && isGood(response)));
      const call = lines.indexOf(callOf(lines, lines[at] as ResponseLine));
      const known = Math.max(...lines.slice(0, call).map((line) => (line.type === 'answer' ? line.zxid : 0)));
      edit(lines, at, 'answer', (line) => ({ ...line, zxid: known - 1 }));
    },
  ],
  [
    'a sync returns a zxid older than a previously acknowledged write',
    'fresh reads',
    (lines) => {
      const at = middle(answers(lines, (operation) => operation.type === 'sync'));
      edit(lines, at, 'answer', (line) => ({ ...line, zxid: 3 }));
    },
  ],
  [
    'a write has an unknown outcome although its session is alive',
    'unknown outcomes',
    (lines) => {
      const clients = new Set(lines.flatMap((line) => (line.type === 'state' && line.state === 'CLOSED' ? [line.client] : [])));
      const at = middle(answers(lines, (operation, response) => operation.type === 'setData' && !clients.has(response.client)));
      edit(lines, at, 'answer', (line) => ({ ...line, code: ErrorCode.OUTCOMEUNKNOWN }));
    },
  ],
  ['an event of a persistent watch is dropped', 'watches', (lines) => void lines.splice(middle(persistentWatchEvents(lines)), 1)],
  [
    'an event of a persistent watch is delivered twice',
    'watches',
    (lines) => {
      const at = middle(persistentWatchEvents(lines));
      const event = lines[at];
      if (event !== undefined) lines.splice(at, 0, event);
    },
  ],
  [
    'an event arrives after a response that shows its change',
    'watches',
    (lines) => {
      const at = middle(
        persistentWatchEvents(lines).filter((n) => {
          const event = lines[n];
          return (
            event?.type === 'event' && lines.some((line, later) => later > n && line.type === 'answer' && line.client === event.client)
          );
        }),
      );
      const [event] = lines.splice(at, 1);
      if (event?.type !== 'event') throw new Error('expected an event line');
      const after = lines.findIndex((line, n) => n >= at && line.type === 'answer' && line.client === event.client);
      lines.splice(after + 1, 0, event);
    },
  ],
  ['a one-shot watch never fires', 'watches', (lines) => void lines.splice(middle(oneShotEvents(lines)), 1)],
  [
    'a one-shot watch reports a later change',
    'watches',
    (lines) => edit(lines, middle(oneShotEvents(lines)), 'event', (line) => ({ ...line, zxid: line.zxid + 1 })),
  ],
  [
    'the observer receives a change that no client made',
    'changes',
    (lines) => {
      const at = middle(lines.flatMap((line, n) => (line.type === 'change' ? [n] : [])));
      edit(lines, at, 'change', (line) => ({ ...line, path: '/nobody' }));
    },
  ],
  [
    'an ephemeral znode outlives its session',
    'changes',
    (lines) => {
      const at = middle(
        lines.flatMap((line, n) => (line.type === 'change' && line.event === 'deleted' && line.path.startsWith('/group/') ? [n] : [])),
      );
      lines.splice(at, 1);
    },
  ],
  [
    'a session writes after it has ended',
    'ephemerals',
    (lines) => {
      const at = middle(answers(lines, (operation) => operation.type === 'close'));
      const { client } = lines[at] as ResponseLine;
      const zxid = Math.max(...lines.map((line) => ('zxid' in line ? line.zxid : 0))) + 1;
      const operation = { type: 'create', path: '/late', data: '', kind: 'ephemeral', sequential: false } as const;
      lines.push({ type: 'call', client, id: 999, operation, linearizable: false, minZxid: 0, atMs: 0 });
      lines.push({ type: 'answer', client, id: 999, code: 0, zxid, outcome: { path: '/late' }, atMs: 0 });
    },
  ],
  [
    'a session expires although the leader received its requests',
    'ephemerals',
    (lines) => {
      // Remove a close call from the history. The deletion of the session's ephemerals then looks like an expiry right after a write.
      const at = middle(
        answers(
          lines,
          (operation, response) =>
            operation.type === 'close' && lines.some((line) => line.type === 'change' && line.zxid === response.zxid),
        ),
      );
      const closeResponse = lines[at] as ResponseLine;
      lines.splice(lines.indexOf(callOf(lines, closeResponse)), 1);
      lines.splice(lines.indexOf(closeResponse), 1);
    },
  ],
  [
    'two clients hold the same lock',
    'locks',
    (lines) => {
      // Edit the history so that another client acquires the lock although the holder never released it.
      const got = answers(
        lines,
        (operation, response) => operation.type === 'create' && operation.path === '/lock/one' && isGood(response),
      );
      const releases = answers(
        lines,
        (operation, response) => operation.type === 'delete' && operation.path === '/lock/one' && isGood(response),
      );
      const at = releases.find((n) => {
        const { client } = lines[n] as ResponseLine;
        const next = lines[got.find((m) => m > n) ?? -1];
        const closed = lines.findIndex((line) => line.type === 'call' && line.client === client && line.operation.type === 'close');
        return next?.type === 'answer' && next.client !== client && (closed < 0 || closed > lines.indexOf(next));
      });
      const call = callOf(lines, lines[at ?? -1] as ResponseLine);
      edit(lines, lines.indexOf(call), 'call', (line) => ({ ...line, operation: { type: 'delete', path: '/lock/other', version: null } }));
    },
  ],
  [
    'two sequential znodes have the same number',
    'sequentials',
    (lines) => {
      const creates = answers(
        lines,
        (operation, response) => operation.type === 'create' && operation.path === '/seq/n-' && isGood(response),
      );
      const path = (lines[creates[0] ?? 0] as ResponseLine).outcome.path ?? '';
      edit(lines, creates[1] ?? 0, 'answer', (line) => ({ ...line, outcome: { ...line.outcome, path } }));
    },
  ],
  [
    'a sequential znode has the wrong number',
    'total order',
    (lines) => {
      const at = middle(
        answers(lines, (operation, response) => operation.type === 'create' && operation.path === '/seq/n-' && isGood(response)),
      );
      edit(lines, at, 'answer', (line) => ({ ...line, outcome: { ...line.outcome, path: '/seq/n-0000009999' } }));
    },
  ],
  [
    'a write succeeds without the required permission',
    'access',
    (lines) =>
      edit(lines, middle(answers(lines, (_, response) => response.code === ErrorCode.NOAUTH)), 'answer', (line) => ({ ...line, code: 0 })),
  ],
  [
    'timestamps decrease from one write to the next',
    'stamps',
    (lines) => {
      const at = middle(answers(lines, (operation, response) => operation.type === 'setData' && isGood(response)));
      edit(lines, at, 'answer', (line) => ({
        ...line,
        outcome: { ...line.outcome, stat: line.outcome.stat ? { ...line.outcome.stat, mtimeMs: 1 } : null },
      }));
    },
  ],
  [
    'a replica ends with a different digest',
    'digests',
    (lines) => edit(lines, lines.length - 1, 'digest', (line) => ({ ...line, digest: 'another' })),
  ],
  [
    'a linearizable read of a register returns overwritten data with a current zxid',
    'registers',
    (lines) => {
      const reads = answers(
        lines,
        (operation, response, call) => operation.type === 'getData' && call.linearizable && (response.outcome.stat?.version ?? 0) > 3,
      );
      const at = reads[reads.length - 1] ?? 0;
      const early = lines.find(
        (line): line is ResponseLine => line.type === 'answer' && callOf(lines, line).operation.type === 'setData' && isGood(line),
      );
      const written = early === undefined ? null : callOf(lines, early).operation;
      if (early === undefined || written?.type !== 'setData') throw new Error('expected a setData call');
      edit(lines, at, 'answer', (line) => ({ ...line, outcome: { stat: early.outcome.stat ?? null, data: written.data } }));
    },
  ],
];
