/** A violated invariant, with a description of the evidence. */
export interface Violation {
  readonly invariant: string;
  readonly message: string;
  readonly atMs: number;
}

/** Reports a violation. The run stops at the first one. */
export type Report = (invariant: string, message: string) => void;

/** Ends a run that has violated an invariant. */
export class ViolationError extends Error {
  constructor(
    readonly invariant: string,
    message: string,
  ) {
    super(message);
  }
}
