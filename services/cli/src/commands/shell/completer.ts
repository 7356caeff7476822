/** Returns the names that start with the given prefix. */
export type Completer = (prefix: string) => Promise<readonly string[]>;
