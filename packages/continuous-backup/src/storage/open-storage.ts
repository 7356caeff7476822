import { DirectoryStorage } from './directory-storage';
import { GuardedStorage } from './guarded-storage';
import type { Location, S3Options } from './location';
import type { ObjectStorage } from './object-storage';

const STALL_MS = 60_000;

/** Returns the storage at a location, without contacting it. The AWS SDK is loaded only for S3. */
export async function openStorage(location: Location, s3: S3Options): Promise<ObjectStorage> {
  if (location.type === 'directory') return new GuardedStorage(new DirectoryStorage(location.path), STALL_MS);
  const { S3Storage } = await import('./s3-storage.js');
  return new GuardedStorage(new S3Storage(location.bucket, location.prefix, s3), STALL_MS);
}
