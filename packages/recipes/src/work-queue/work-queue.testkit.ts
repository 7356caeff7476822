import { ByteReader, decodeUtf8, encodeOperation, encodeUtf8, type MultiPart } from '@grove/wire';
import { RecipeTestCluster, decoded, idOf } from '../recipe-cluster.testkit';

export const path = '/queue';

export function encodePart(part: MultiPart): Uint8Array {
  const body = (bytes: Uint8Array): Uint8Array => {
    const reader = new ByteReader(bytes);
    reader.next();
    return reader.bytes();
  };
  return body(body(encodeOperation({ type: 'multi', parts: [part] })));
}

export const creation = (znode: string, sequential = false): MultiPart & { type: 'create' } => {
  return { type: 'create', path: znode, data: new Uint8Array(0), kind: 'persistent', sequential, parents: true };
};

export class QueueTestCluster extends RecipeTestCluster {
  private ids = 0;

  newId(): string {
    return idOf(`${++this.ids}`);
  }

  put(text: string, options = {}): void {
    this.call(1, 'PutItem', { path, id: this.newId(), data: encodeUtf8(text), ...options });
  }

  describe(replica = 1, options = {}) {
    const call = { linearizable: true, sessionId: 0, sessionSecret: new Uint8Array(0), minZxid: 0 };
    return decoded('DescribeQueueResponse', this.call(replica, 'DescribeQueue', { path, call, ...options }));
  }

  /** Takes an item with a new ID. The result is also a request for the calls that follow. */
  take(replica = 1, options = {}) {
    const request = { path, id: this.newId(), timeoutMs: 4_000, waitMs: 1, ...options };
    const response = this.call(replica, 'TakeItem', request);
    return { ...request, ...response, text: decodeUtf8(response.data ?? new Uint8Array(0)) };
  }
}
