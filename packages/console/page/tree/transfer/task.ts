import { SubtreeError, errorName } from '@grove/subtree';
import { CallError } from '../../calls';

export interface Progress {
  readonly label: string;
  readonly done: number;
  /** 0 if it is unknown. */
  readonly total: number;
}

/** The means by which long work reports its progress and is stopped. */
export interface Task {
  readonly signal: AbortSignal;
  readonly report: (progress: Progress) => void;
}

/** Converts a SubtreeError to the error that the same failure of a call would cause. */
export function shownError(error: unknown): unknown {
  if (!(error instanceof SubtreeError)) return error;
  const name = errorName(error.code);
  return name === 'NOAUTH' ? new CallError('permission_denied', name, `${error.message}.`) : new Error(`${error.message}.`);
}
