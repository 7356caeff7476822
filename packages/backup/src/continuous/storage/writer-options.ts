/** What the storage needs in order to write a backup, in addition to what a reader needs. */
export interface WriterOptions {
  /** The replica's data directory. It need not exist yet. */
  readonly dataDir: string;
  readonly retentionMs: number;
  /** Reports a problem that does not keep the backup from being current. */
  readonly warn: (message: string, fields: Readonly<Record<string, string>>) => void;
}
