import { DirectoryStorage } from './directory-storage';
import { GuardedStorage } from './guarded-storage';
import type { Location, S3Options } from './location';
import { MountCheck } from './mount-check';
import type { ObjectStorage } from './object-storage';
import type { WriterOptions } from './writer-options';

const STALL_MS = 60_000;

/** Returns the storage at a location, without waiting for it. `writer` is null for a reader. The AWS SDK is loaded only for S3. */
export async function openStorage(location: Location, s3: S3Options, writer: WriterOptions | null = null): Promise<ObjectStorage> {
  if (location.type === 's3') {
    const { openS3Storage } = await import('./s3-storage.ts');
    return openS3Storage(location, s3, writer, STALL_MS);
  }
  if (writer === null) return new GuardedStorage(new DirectoryStorage(location.path), STALL_MS);
  const mount = new MountCheck(location.path, writer);
  void mount.recordInBackground();
  return new GuardedStorage(new DirectoryStorage(location.path, () => mount.verify()), STALL_MS);
}
