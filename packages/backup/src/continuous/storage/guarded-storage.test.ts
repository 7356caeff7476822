import { DirectoryStorage } from './directory-storage';
import { GuardedStorage } from './guarded-storage';
import { StalledError } from './object-storage';

const never = new Promise<never>(() => undefined);

class HungStorage extends DirectoryStorage {
  override put(): Promise<void> {
    return never;
  }

  override async *get(): AsyncGenerator<Uint8Array> {
    yield new Uint8Array(1);
    await never;
  }

  override delete(): Promise<void> {
    return Promise.reject(Object.assign(new Error('permission denied'), { code: 'EACCES' }));
  }
}

const storage = new GuardedStorage(new HungStorage('/backup'), 10);

test('a request that hangs fails, also in the middle of an object', async () => {
  await expect(storage.put('a', new Uint8Array(1))).rejects.toThrow(StalledError);
  await expect(Array.fromAsync(storage.get('a'))).rejects.toThrow('cannot read /backup/a: the storage has not responded');
});

test('a failure names the object and the remedy', async () => {
  await expect(storage.delete('a')).rejects.toThrow('cannot delete /backup/a: permission denied; check the owner');
});
