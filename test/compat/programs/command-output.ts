import type { Step } from './commands';
import type { StepResult } from './run-commands';

/** Fields whose values differ between runs, so only their presence and type are compared. */
const VOLATILE =
  /zxid$|^[cm]time|session|digest|term|cursor|index$|leader|pid$|epoch|incarnation|^znodes$|^connections$|^watches$|^timeMs$/i;
/**
 * More fields that are compared by type only: times, fencing tokens, keys, sizes of backup files, the feature level of a new cluster, the CLI's
 * version, message texts, and the commands that undo an import.
 */
const UNPINNED = /^(since|time|validUntil|saved|seconds|ageSeconds|recoverySeconds|token|key|fileBytes|featureLevel|client|message|undo)$/;

/** Returns the output as a script would parse it: one JSON value, JSON lines, or else the raw text. */
function parseOutput({ args, meanwhile }: Step, { out }: StepResult): unknown {
  // Some values differ between runs. For example, zxids depend on how many times the step's concurrent command (`meanwhile`) ran.
  const isNondeterministic = (key: string, value: unknown): boolean =>
    VOLATILE.test(key) ||
    UNPINNED.test(key) ||
    (key === 'version' && typeof value === 'string') ||
    (key === 'bytes' && (args.includes('save') || args.includes('verify'))) ||
    (typeof value === 'number' && (meanwhile !== undefined || args.includes('member')));
  const steady = (key: string, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((item) => steady(key, item));
    if (typeof value === 'object' && value !== null) {
      return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, steady(name, item)]));
    }
    if (isNondeterministic(key, value)) return typeof value;
    if (typeof value !== 'string') return value;
    return value
      .replace(/127\.0\.0\.1:\d{5}/g, 'HOST')
      .replace(/\d{8}T\d{6}Z-\d+/, 'TIME-ZXID')
      .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/, 'UUID');
  };
  const parse = (text: string): unknown => steady('', JSON.parse(text));
  try {
    return parse(out);
  } catch {
    try {
      return out.trim().split('\n').map(parse);
    } catch {
      return out;
    }
  }
}

/** Returns what a script observes of each step, by the step's number and command line. */
export function observed(steps: readonly Step[], ran: readonly StepResult[]): object {
  return Object.fromEntries(
    steps.map((step, n) => {
      const result = ran[n];
      if (result === undefined) throw new Error('a step is missing');
      return [`${n}: ${step.args.join(' ')}`, { code: result.code, out: parseOutput(step, result) }];
    }),
  );
}
