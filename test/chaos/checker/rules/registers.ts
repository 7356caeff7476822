import { ErrorCode } from '@grove/wire';
import { type Call, type History } from '../history';
import { writeStatusOf } from '../outcome';
import type { Report } from '../report';
import { isLinearizable, type Interval, type Sequential } from '../wing-gong-lowe';

/** Each register is a znode directly under this path. Registers are created before the load starts and are never deleted. */
export const REGISTERS = '/register/';

type Input = { readonly type: 'write'; readonly data: string; readonly version: number | null } | { readonly type: 'read' };
type Output = { readonly data: string; readonly version: number } | 'wrong version';
interface Register {
  readonly data: string;
  readonly version: number;
}

/** Sequential specification of a versioned register. */
const register: Sequential<Register, Input, Output> = {
  initial: { data: '', version: 0 },
  step(state, input, output) {
    if (input.type === 'read') {
      if (output === null || output === 'wrong version') return state;
      return output.data === state.data && output.version === state.version ? state : null;
    }
    const fits = input.version === null || input.version === state.version;
    if (output === 'wrong version') return fits ? null : state;
    if (!fits) return output === null ? state : null;
    const after = { data: input.data, version: state.version + 1 };
    return output === null || output.version === after.version ? after : null;
  },
  key: ({ data, version }) => `${version} ${data}`,
};

/** Maximum number of calls checked per register, to bound the search. Calls still in flight at the cutoff count as having no response. */
const CALLS_MAX = 400;

/** Rule "registers": the writes and linearizable reads of each register are linearizable. This check does not rely on zxids. */
export function checkRegisters(history: History, report: Report): void {
  const byPath = new Map<string, Interval<Input, Output>[]>();
  for (const call of history.calls) {
    const { operation } = call;
    if ((operation.type !== 'setData' && operation.type !== 'getData') || !operation.path.startsWith(REGISTERS)) continue;
    const interval = intervalOf(call);
    if (interval === null) continue;
    byPath.getOrInsert(operation.path, []).push(interval);
  }
  for (const [path, intervals] of byPath) {
    const cut = intervals[CALLS_MAX]?.call ?? Infinity;
    const first = intervals.slice(0, CALLS_MAX).map((each) => (each.answer < cut ? each : { ...each, output: null, answer: Infinity }));
    if (!isLinearizable(register, first)) report('registers', `${path}: its ${first.length} calls are not linearizable`);
  }
}

function intervalOf(call: Call): Interval<Input, Output> | null {
  const { operation, answer, position } = call;
  const writeStatus = writeStatusOf(call);
  if (writeStatus === 'refused') return null;
  const version = answer?.outcome.stat?.version ?? -1;
  if (operation.type === 'setData') {
    const input = { type: 'write', data: operation.data, version: operation.version } as const;
    if (writeStatus === 'unknown' || answer === null) return { input, output: null, call: position, answer: Infinity };
    const output: Output = answer.code === ErrorCode.BADVERSION ? 'wrong version' : { data: operation.data, version };
    return { input, output, call: position, answer: answer.position };
  }
  if (operation.type !== 'getData' || !call.linearizable || answer?.code !== 0) return null;
  return { input: { type: 'read' }, output: { data: answer.outcome.data ?? '', version }, call: position, answer: answer.position };
}
