import { IMPORT_PHASES, type ImportPhase } from '@grove/wire';
import type { RecordReader, RecordWriter } from '../memory/record-codec';
import type { ItemHasher } from './digest';

/** The replicated progress of an import from ZooKeeper. */
export class ImportProgress {
  phase: ImportPhase = 'none';
  /** The run that may send the next batch, or 0 after an invalid batch. */
  runId = 0;
  /** The number of that run's last applied batch. */
  sequence = 0;
  /** The zxid of the last batch, once the import has finished. */
  finishedZxid = 0;
  /** ZooKeeper's zxid at the last finish or handover, or 0 if unknown. It is stored apart from the other fields, from feature level 5. */
  lastSourceZxid = 0;
  /** The last number given to an imported session as its ID, or to an imported znode as its creation ordinal. */
  lastSessionId = 0;
  lastOrdinal = 0;

  /** The message for a write that is refused during a migration. */
  get whyNotWritable(): string {
    if (this.phase === 'exporting') return 'the cluster accepts no writes while it returns its state to ZooKeeper; see grove migrate back';
    return this.lastSourceZxid === 0
      ? 'the cluster accepts no writes until the migration from ZooKeeper has finished; see grove migrate run'
      : 'the cluster has returned its state to ZooKeeper, and accepts no writes; use ZooKeeper, or switch again with grove migrate run';
  }

  /** Adds nothing before an import, so that the digest equals that of earlier releases. */
  hashInto(hasher: ItemHasher): void {
    if (this.phase !== 'none') for (const number of this.numbers()) hasher.number(number);
    if (this.lastSourceZxid !== 0) hasher.number(this.lastSourceZxid);
  }

  write(out: RecordWriter): void {
    for (const number of this.numbers()) out.varint(number);
  }

  read(reader: RecordReader): void {
    const phase = IMPORT_PHASES[reader.varint()];
    if (phase === undefined) throw new Error('the snapshot has an unknown import phase');
    this.phase = phase;
    this.runId = reader.varint();
    this.sequence = reader.varint();
    this.finishedZxid = reader.varint();
    this.lastSessionId = reader.varint();
    this.lastOrdinal = reader.varint();
  }

  private numbers(): number[] {
    return [IMPORT_PHASES.indexOf(this.phase), this.runId, this.sequence, this.finishedZxid, this.lastSessionId, this.lastOrdinal];
  }
}
