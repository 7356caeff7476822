import type { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';
import type { Messages } from '../generated/messages';

/** The `Progress` message of peer.proto, which heartbeats and their replies carry. */
export type PeerProgress = Messages['peer.Progress'];

export function writePeerProgress(writer: ByteWriter, field: number, progress: PeerProgress | undefined): void {
  if (progress === undefined) return;
  const begin = writer.beginMessage(field);
  writer.integerField(1, progress.commitIndex);
  writer.integerField(2, progress.delayMs);
  writer.integerField(3, progress.receivedBytes);
  writer.integerField(5, progress.durableIndex);
  writer.endMessage(begin);
}

export function readPeerProgress(reader: ByteReader): PeerProgress {
  const progress = { commitIndex: 0, delayMs: 0, receivedBytes: 0, durableIndex: 0 };
  const outerEnd = reader.enter();
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) progress.commitIndex = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) progress.delayMs = reader.unsigned();
    else if (reader.key === ((3 << 3) | 0)) progress.receivedBytes = reader.unsigned();
    else if (reader.key === ((5 << 3) | 0)) progress.durableIndex = reader.unsigned();
    else reader.skip();
  }
  reader.leave(outerEnd);
  return progress;
}
