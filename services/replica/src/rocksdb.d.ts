/** Types for the part of the `rocksdb` binding that Grove uses. The binding implements abstract-leveldown and ships no types. */
declare module 'rocksdb' {
  interface Iterator {
    /** The callback receives no arguments after the last entry. */
    next(done: (error: Error | null | undefined, key?: Buffer, value?: Buffer) => void): void;
    end(done: (error: Error | null | undefined) => void): void;
  }

  interface Database {
    open(options: Readonly<Record<string, unknown>>, done: (error: Error | null | undefined) => void): void;
    close(done: (error: Error | null | undefined) => void): void;
    batch(
      ops: readonly ({ type: 'put'; key: Buffer; value: Buffer } | { type: 'del'; key: Buffer })[],
      options: { sync: boolean },
      done: (error: Error | null | undefined) => void,
    ): void;
    /** The result has undefined for each missing key. */
    getMany(
      keys: readonly Buffer[],
      options: { asBuffer: true },
      done: (error: Error | null | undefined, values?: readonly (Buffer | undefined)[]) => void,
    ): void;
    clear(range: { gte: Buffer; lt: Buffer }, done: (error: Error | null | undefined) => void): void;
    /** Rewrites the SST files that overlap this key range, dropping deleted entries. */
    compactRange(start: Buffer, end: Buffer, done: (error: Error | null | undefined) => void): void;
    iterator(options: Readonly<Record<string, unknown>>): Iterator;
    /** Crashes the process if the database is not open. */
    getProperty(name: string): string;
  }

  function rocksdb(location: string): Database;
  export = rocksdb;
}
