import { nameTag } from '@grove/lock-rules';

/** The kind of lock to acquire. It is encoded in the lock node's name, from which `@grove/lock-rules` determines the holders. */
export interface Rule {
  /** The part of the lock node's name that precedes its sequence number. */
  readonly tag: string;
}

export const exclusive: Rule = { tag: nameTag('exclusive', 1) };
export const reading: Rule = { tag: nameTag('read', 1) };
export const writing: Rule = { tag: nameTag('write', 1) };
export const oneOf = (permits: number): Rule => ({ tag: nameTag('semaphore', permits) });
