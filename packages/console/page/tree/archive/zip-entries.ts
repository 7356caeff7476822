import { METADATA_SUFFIX } from '@grove/subtree/export-layout';
import { unzipSync, ZipPassThrough, type UnzipFileInfo } from 'fflate';
import { checkLimits, dataBytesMax, znodesMax } from '../transfer/znode-record';

export interface ZipEntry {
  /** The name of a directory ends with a separator. */
  readonly name: string;
  readonly content: Uint8Array;
  readonly isLink: boolean;
}

/** Size limit for a zip file and for its extracted content. It leaves space for headers and metadata besides the data. */
export const zipBytesMax = 2 * dataBytesMax;
/** A znode can need a directory, a data file and a path file. */
const entriesPerZnode = 3;

const END_SIGNATURE = 0x06054b50;
const ZIP64_LOCATOR_SIGNATURE = 0x07064b50;
const LINK_TYPE = 0o12;

/** An error whose message is meant for the user. Any other error means that the zip structure is broken. */
class ZipError extends Error {}

/** Extracts and verifies a zip file. The limits are checked before anything is extracted. */
export function readZip(zip: Uint8Array, file: string): readonly ZipEntry[] {
  const infos: UnzipFileInfo[] = [];
  const list = (info: UnzipFileInfo): boolean => {
    // A corrupted directory can claim billions of entries.
    if (infos.push(info) > znodesMax * entriesPerZnode) throw new ZipError(`${file} has too many entries. Use grove import instead.`);
    return false;
  };
  explained(file, () => unzipSync(zip, { filter: list, filenameDecoder }));
  const sizeOf = (some: readonly UnzipFileInfo[]): number =>
    some.reduce((sum, { originalSize, size, compression }) => sum + (compression === 0 ? size : originalSize), 0);
  const dataBytes = sizeOf(infos.filter(({ name }) => !name.endsWith(METADATA_SUFFIX)));
  checkLimits(file, 0, sizeOf(infos) > zipBytesMax ? Infinity : dataBytes);
  const headers = explained(file, () => readHeaders(zip, infos.length));
  if (headers.some(({ isEncrypted }) => isEncrypted)) throw new Error(`${file} is encrypted. Create it again without a password.`);
  if (infos.some(({ compression }) => compression !== 0 && compression !== 8))
    throw new Error(`${file} uses an unsupported compression method. Create it again with Deflate.`);
  const contents = explained(file, () => unzipSync(zip, { filenameDecoder }));
  const seen = new Set<string>();
  return infos.map(({ name, attrs }, index) => {
    const content = contents[name] ?? new Uint8Array();
    if (seen.has(name)) throw new Error(`${file} contains ${name} twice. Remove one of them.`);
    seen.add(name);
    if (crcOf(content) !== headers[index]?.crc)
      throw new Error(`${name} in ${file} is corrupted: its checksum does not match. Create the zip file again.`);
    return { name, content, isLink: attrs >>> 28 === LINK_TYPE };
  });
}

function explained<T>(file: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (cause instanceof ZipError) throw cause;
    throw new Error(`${file} is not a zip file, or is truncated or corrupted. Choose an export, or a zip file of a directory.`, { cause });
  }
}

/** Many tools write UTF-8 names without setting the flag for it. */
function filenameDecoder(name: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(name);
  } catch {
    throw new ZipError(`The file name ${new TextDecoder().decode(name)} is not UTF-8. Create the zip file with UTF-8 names.`);
  }
}

/** Reads the two fields of the central directory that fflate neither checks nor returns. The offsets are those of the zip format. */
function readHeaders(zip: Uint8Array, count: number): readonly { readonly crc: number; readonly isEncrypted: boolean }[] {
  const view = new DataView(zip.buffer, zip.byteOffset, zip.length);
  const u16 = (at: number): number => view.getUint16(at, true);
  const u32 = (at: number): number => view.getUint32(at, true);
  let end = zip.length - 22;
  while (u32(end) !== END_SIGNATURE) end -= 1;
  let at = end >= 20 && u32(end - 20) === ZIP64_LOCATOR_SIGNATURE ? u32(u32(end - 12) + 48) : u32(end + 16);
  return Array.from({ length: count }, () => {
    const header = { crc: u32(at + 16), isEncrypted: (u16(at + 8) & 1) !== 0 };
    at += 46 + u16(at + 28) + u16(at + 30) + u16(at + 32);
    return header;
  });
}

/** fflate exposes its CRC-32 only through its zip writer. */
function crcOf(content: Uint8Array): number {
  const writer = new ZipPassThrough('');
  writer.ondata = () => undefined;
  writer.push(content, true);
  return writer.crc >>> 0;
}
