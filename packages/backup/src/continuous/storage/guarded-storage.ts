import { ObjectError, StalledError, type ObjectBody, type ObjectStorage } from './object-storage';
import { explain, type S3Target } from './storage-remedies';

/** Wraps a storage so that every failure names the object, and no request waits for longer than `stallMs` without progress. */
export class GuardedStorage implements ObjectStorage {
  constructor(
    private readonly inner: ObjectStorage,
    private readonly stallMs: number,
    private readonly s3: S3Target | null = null,
  ) {}

  urlOf(key: string): string {
    return this.inner.urlOf(key);
  }

  list(directory: string, after?: string): AsyncIterable<string> {
    return this.guardEach(`list ${this.urlOf(directory)}`, this.inner.list(directory, after));
  }

  put(key: string, body: ObjectBody): Promise<void> {
    return this.guard(`write ${this.urlOf(key)}`, (onProgress) =>
      this.inner.put(key, body instanceof Uint8Array ? body : reporting(body, onProgress)),
    );
  }

  get(key: string): AsyncIterable<Uint8Array> {
    return this.guardEach(`read ${this.urlOf(key)}`, this.inner.get(key));
  }

  delete(key: string): Promise<void> {
    return this.guard(`delete ${this.urlOf(key)}`, () => this.inner.delete(key));
  }

  close(): void {
    this.inner.close();
  }

  private async *guardEach<T>(action: string, items: AsyncIterable<T>): AsyncGenerator<T> {
    const iterator = items[Symbol.asyncIterator]();
    try {
      for (;;) {
        const next = await this.guard(action, () => iterator.next());
        if (next.done === true) return;
        yield next.value;
      }
    } finally {
      // Do not wait, because a stalled iterator never returns.
      iterator.return?.().catch(() => undefined);
    }
  }

  private guard<T>(action: string, work: (onProgress: () => void) => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(
        () => reject(new StalledError(`cannot ${action}: the storage has not responded for ${this.stallMs / 1_000} s`)),
        this.stallMs,
      );
      work(() => timer.refresh())
        .finally(() => clearTimeout(timer))
        .then(resolve, (error: unknown) => reject(error instanceof ObjectError ? error : explain(action, error, this.s3)));
    });
  }
}

async function* reporting(body: AsyncIterable<Uint8Array>, onProgress: () => void): AsyncGenerator<Uint8Array> {
  for await (const piece of body) {
    onProgress();
    yield piece;
  }
}
