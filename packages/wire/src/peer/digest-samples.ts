import type { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';
import type { Messages } from '../generated/messages';

/** The message `grove.peer.v1.DigestSamples`, which describes the fields. */
export type DigestSamples = Messages['peer.DigestSamples'];

export function writeDigestSamples(writer: ByteWriter, field: number, samples: DigestSamples | undefined): void {
  if (samples === undefined) return;
  const begin = writer.beginMessage(field);
  writer.integerField(1, samples.zxid);
  writer.stringField(2, samples.digest);
  writer.integerField(3, samples.agreedZxid);
  writer.stringField(4, samples.agreedDigest);
  writer.integerField(6, samples.wantedZxid);
  writer.integerField(7, samples.source);
  writer.integerField(8, samples.changeCount);
  writer.integerField(9, samples.agreedChangeCount);
  writer.endMessage(begin);
}

export function readDigestSamples(reader: ByteReader): DigestSamples {
  const samples = {
    zxid: 0,
    digest: '',
    agreedZxid: 0,
    agreedDigest: '',
    wantedZxid: 0,
    source: 0,
    changeCount: 0,
    agreedChangeCount: 0,
  };
  const outerEnd = reader.enter();
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) samples.zxid = reader.unsigned();
    else if (reader.key === ((2 << 3) | 2)) samples.digest = reader.string();
    else if (reader.key === ((3 << 3) | 0)) samples.agreedZxid = reader.unsigned();
    else if (reader.key === ((4 << 3) | 2)) samples.agreedDigest = reader.string();
    else if (reader.key === ((6 << 3) | 0)) samples.wantedZxid = reader.unsigned();
    else if (reader.key === ((7 << 3) | 0)) samples.source = reader.int32();
    else if (reader.key === ((8 << 3) | 0)) samples.changeCount = reader.unsigned();
    else if (reader.key === ((9 << 3) | 0)) samples.agreedChangeCount = reader.unsigned();
    else reader.skip();
  }
  reader.leave(outerEnd);
  return samples;
}
