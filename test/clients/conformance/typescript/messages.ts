import { GroveError, MultiError, ErrorCode, ReadOvertakenError } from '@grove/typescript';
import { HoldLostError, WaitTimeoutError, type Recipes } from '@grove/typescript/recipes';
import type { ClientOperations, ErrorReport } from '../protocol';

/** What an operation needs besides its own arguments. */
export interface Call {
  readonly id: number;
  /** The handle of `grove`. */
  readonly client: number;
  readonly grove: Recipes;
  /** Aborted by `cancel` or after `timeoutMs`. */
  readonly signal: AbortSignal;
}

/** Implementations of the named operations. */
export type Handlers<Op extends keyof ClientOperations> = {
  readonly [Name in Op]: (fields: ClientOperations[Name][0], call: Call) => Promise<object>;
};

/** Writes one line. Byte arrays become base64. */
export function send(message: object): void {
  const line = JSON.stringify(message, function (this: Record<string, unknown>, key, value: unknown) {
    const original = this[key];
    return original instanceof Uint8Array ? Buffer.from(original).toString('base64') : value;
  });
  process.stdout.write(`${line}\n`);
}

export function bytes(base64: string): Buffer {
  return Buffer.from(base64, 'base64');
}

/** Describes an error of a call on `grove`. */
export function reportOf(error: unknown, grove?: Recipes): ErrorReport {
  if (!(error instanceof Error)) return { name: 'OTHER', message: String(error) };
  const { message } = error;
  if (error instanceof HoldLostError) return { name: 'LOCKLOST', message };
  if (error instanceof WaitTimeoutError || error.name === 'TimeoutError') return { name: 'TIMEOUT', message };
  if (error.name === 'AbortError') return { name: 'CANCELLED', message };
  if (error instanceof TypeError || error instanceof RangeError) return { name: 'BADARGUMENTS', message };
  if (!(error instanceof GroveError)) return { name: 'OTHER', message };
  if (error instanceof ReadOvertakenError) return { name: 'OVERTAKEN', message, path: error.path };
  if (grove?.closing.aborted === true) return { name: 'CLOSED', message };
  const part = error instanceof MultiError && {
    part: error.results.findIndex(({ code }) => code !== 0 && code !== ErrorCode.RUNTIMEINCONSISTENCY),
  };
  return { name: error.name, message, path: error.path, ...part };
}
