import { METADATA_SUFFIX, hasExportedFile, layOut } from '@grove/subtree/export-layout';
import { formatMetadata } from '@grove/subtree/export-metadata';
import { zipSync, type Zippable } from 'fflate';
import { sha256, type Bytes } from '../bytes';
import type { ZnodeRecord } from '../transfer/znode-record';

/** Leaves space for the directory into which the archive is extracted, within macOS's limit of 1,023 bytes. */
const locationBytesMax = 700;
const UNIX = 3;
const FILE_MODE = 0o100600;
const DIRECTORY_MODE = 0o40700;
/** Smaller files are stored uncompressed, which is much faster for many small znodes. */
const compressedBytesMin = 256;

/**
 * Returns a zip file with the directory `name`, in the layout of `grove export`, and the metadata file of the subtree at `root`. Parents
 * must precede children.
 */
export async function writeArchive(name: string, root: string, records: readonly ZnodeRecord[]): Promise<Bytes> {
  const entries: Zippable = {};
  const add = (location: string, content: Uint8Array, mode = FILE_MODE): void => {
    entries[name + location] = [content, { os: UNIX, attrs: mode << 16, level: content.length < compressedBytesMin ? 0 : 3 }];
  };
  const hasFile = new Map(records.map((record) => [record.path, hasExportedFile(record)]));
  // Some zip tools treat a backslash as a separator.
  const { directories, files, pathFiles } = await layOut(hasFile, locationBytesMax, sha256, (each) => each.includes('\\'));
  const contents = new Map(records.map(({ path, data }) => [path, data]));
  for (const location of directories) add(`${location}/`, new Uint8Array(), DIRECTORY_MODE);
  for (const [location, path] of files) add(location, contents.get(path) ?? new Uint8Array());
  for (const [location, path] of pathFiles) add(location, new TextEncoder().encode(path));
  add(METADATA_SUFFIX, new TextEncoder().encode(formatMetadata(root, records)));
  return zipSync(entries);
}
