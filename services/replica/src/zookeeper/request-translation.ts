import { ErrorCode, NodeKindNumber, OperationField, type ByteWriter } from '@grove/wire';
import {
  AclView,
  AddWatchMode,
  CreateFlag,
  JuteReader,
  OpCode,
  RequestView,
  WatcherType,
  readAcl,
  readMultiHeader,
  readOperation,
  readRequestHeader,
  type ByteRange,
  type MultiHeader,
} from '@grove/zookeeper-wire';
import type { Reconfig } from './reconfig';

/** Field numbers of the grove.v1 messages encoded here. */
const RequestField = { requests: 3, id: 1 } as const;
const CreateField = { path: 1, data: 2, kind: 3, sequential: 4, ttlMs: 5, acl: 6, noData: 8 } as const;
const SetDataField = { path: 1, data: 2, version: 3, noData: 4 } as const;
const SetAclField = { path: 1, acl: 2, aversion: 3 } as const;
const MultiField = { parts: 1, create: 1, delete: 2, setData: 3, check: 4 } as const;
const MultiReadField = { parts: 1, getData: 1, getChildren: 2 } as const;
const SetWatchesField = { relativeZxid: 1, lists: 2, asZooKeeper: 9 } as const;
/** Field numbers shared by the operations that take a path and at most one other argument. */
const PATH = 1;
const SECOND = 2;

/** Maps ZooKeeper's AddWatchMode to Grove's WatchMode. */
const WATCH_MODES: Readonly<Record<number, number>> = { [AddWatchMode.persistent]: 1, [AddWatchMode.persistentRecursive]: 2 };
const PERMISSIONS_ALL = 31;
const ANY_VERSION = -1;
export const CONFIG_PATH = '/zookeeper/config';
const NOTHING = new Uint8Array(0);
const TEXT = new TextDecoder();

/**
 * A sentinel value for a request's `note` (the data saved for building its reply), compared by identity. It marks a read of
 * /zookeeper/config, whose data must be converted to ZooKeeper's format.
 */
export const CONFIG_NOTE = new Uint8Array(0);
/** In the opcodes saved for a multiRead reply, this value marks an operation that reads /zookeeper/config. */
export const CONFIG_PART = 255;

/**
 * Translates a ZooKeeper packet directly into an encoded Request inside a grove.v1.SessionRequest, without creating intermediate objects.
 * Validation is left to the znode tree, which returns the same error codes as ZooKeeper.
 */
export class RequestTranslation {
  readonly view = new RequestView();
  /** Request data that is needed later to build the reply. */
  note: Uint8Array | null = null;
  private readonly reader = new JuteReader();
  private readonly acl = new AclView();
  private readonly header: MultiHeader = { type: 0, done: false, error: 0 };
  private partTypes: number[] = [];

  /** `dataBytesMax` limits znode data to a size that clients can read back. */
  constructor(private readonly dataBytesMax = Number.MAX_SAFE_INTEGER) {}

  /** Reads the header of the packet in buffer[start, end) into `view`. Returns false if it is malformed. */
  begin(buffer: Uint8Array, start: number, end: number): boolean {
    this.note = null;
    readRequestHeader(this.reader.reset(buffer, start, end), this.view);
    return !this.reader.failed;
  }

  /** Returns the scheme of an auth packet, or null if the packet is malformed. */
  authScheme(): string | null {
    readOperation(this.reader, OpCode.auth, this.view);
    if (this.reader.failed) return null;
    return this.text(this.view.path);
  }

  private text({ start, end }: ByteRange): string {
    return TEXT.decode(this.reader.buffer.subarray(start, end));
  }

  /** Writes an addAuth request. Call it after `authScheme`, or after `read` for a SASL packet. */
  credential(writer: ByteWriter, id: number, scheme: string): void {
    const request = beginRequest(writer, id);
    const operation = writer.beginMessage(OperationField.addAuth);
    const credential = writer.beginMessage(1);
    writer.stringField(1, scheme);
    this.range(writer, 2, this.view.data);
    writer.endMessage(credential);
    writer.endMessage(operation);
    writer.endMessage(request);
  }

  /** Reads the request body. Returns 0 or an error code, which is UNIMPLEMENTED for an unknown opcode. */
  read(): number {
    const { reader, view } = this;
    if (!readOperation(reader, view.type, view)) return ErrorCode.UNIMPLEMENTED;
    return reader.failed ? ErrorCode.MARSHALLINGERROR : 0;
  }

  /** Reads the fields of a reconfig request, after `read`. Returns null if they are malformed. */
  reconfig(): Reconfig | null {
    const { reader } = this;
    const text = (): string | null => {
      reader.range();
      return reader.isNull ? null : this.text({ start: reader.start, end: reader.stop, isNull: false });
    };
    const reconfig = { joining: text(), leaving: text(), members: text(), configId: reader.bigint() };
    return reader.failed ? null : reconfig;
  }

  /**
   * Appends the request to a SessionRequest, with `id` as the request's ID. Returns 0 or an error code. After an error, the caller must
   * truncate the partial output.
   */
  write(writer: ByteWriter, id: number): number {
    const { view } = this;
    const request = beginRequest(writer, id);
    const error = this.operation(writer, view.type);
    if (error !== 0) return error;
    writer.endMessage(request);
    return 0;
  }

  private operation(writer: ByteWriter, type: number): number {
    const { view } = this;
    switch (type) {
      case OpCode.getData:
        if (this.isConfig()) this.note = CONFIG_NOTE;
        return this.watchable(writer, OperationField.getData);
      case OpCode.exists:
        if (this.isConfig()) this.note = CONFIG_NOTE;
        return this.watchable(writer, OperationField.exists);
      case OpCode.getChildren:
      case OpCode.getChildren2:
        return this.watchable(writer, OperationField.getChildren);
      case OpCode.setData:
        return this.setData(writer, OperationField.setData);
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTtl:
        return this.create(writer, OperationField.create);
      case OpCode.delete:
        return this.versioned(writer, OperationField.delete);
      case OpCode.check: {
        // Wrap the `check` in a multi, because Grove does not support `check` as a standalone operation.
        const multi = writer.beginMessage(OperationField.multi);
        const part = writer.beginMessage(MultiField.parts);
        this.versioned(writer, MultiField.check);
        writer.endMessage(part);
        writer.endMessage(multi);
        return 0;
      }
      case OpCode.setAcl: {
        const operation = writer.beginMessage(OperationField.setAcl);
        this.range(writer, SetAclField.path, view.path);
        this.acls(writer, SetAclField.acl);
        if (view.version !== ANY_VERSION) writer.integerField(SetAclField.aversion, view.version, true);
        writer.endMessage(operation);
        return 0;
      }
      case OpCode.getAcl:
        return this.path(writer, OperationField.getAcl);
      case OpCode.sync:
        this.note = this.reader.buffer.slice(view.path.start, view.path.end);
        return this.path(writer, OperationField.sync);
      case OpCode.getEphemerals:
        // In ZooKeeper, the prefix "/" matches all paths. Grove uses an empty prefix for that.
        if (this.isRoot()) view.path.end = view.path.start;
        return this.path(writer, OperationField.getEphemerals);
      case OpCode.getAllChildrenNumber:
        return this.path(writer, OperationField.getAllChildrenNumber);
      case OpCode.addWatch: {
        const mode = WATCH_MODES[view.flags];
        return mode === undefined ? ErrorCode.MARSHALLINGERROR : this.typed(writer, OperationField.addWatch, mode);
      }
      case OpCode.removeWatches:
      case OpCode.checkWatches: {
        if (view.flags < WatcherType.children || view.flags > WatcherType.persistentRecursive) return ErrorCode.MARSHALLINGERROR;
        const field = view.type === OpCode.removeWatches ? OperationField.removeWatches : OperationField.checkWatches;
        return this.typed(writer, field, view.flags);
      }
      case OpCode.setWatches:
        return this.setWatches(writer, 3);
      case OpCode.setWatches2:
        return this.setWatches(writer, 5);
      case OpCode.multi:
        return this.multi(writer);
      case OpCode.multiRead:
        return this.multiRead(writer);
      case OpCode.whoAmI:
        writer.presentBytesField(OperationField.whoAmI, NOTHING);
        return 0;
      case OpCode.closeSession:
        writer.presentBytesField(OperationField.close, NOTHING);
        return 0;
      case OpCode.reconfig:
        // This case is reached only if reconfig is disabled. Otherwise, RequestAdmission handles the request.
        return ErrorCode.RECONFIGDISABLED;
      default:
        return ErrorCode.UNIMPLEMENTED;
    }
  }

  private range(writer: ByteWriter, field: number, range: ByteRange): void {
    if (range.end > range.start) writer.presentBytesField(field, this.reader.buffer, range.start, range.end);
  }

  private path(writer: ByteWriter, field: number): number {
    const operation = writer.beginMessage(field);
    this.range(writer, PATH, this.view.path);
    writer.endMessage(operation);
    return 0;
  }

  private watchable(writer: ByteWriter, field: number): number {
    const operation = writer.beginMessage(field);
    this.range(writer, PATH, this.view.path);
    writer.booleanField(SECOND, this.view.watch);
    writer.endMessage(operation);
    return 0;
  }

  private typed(writer: ByteWriter, field: number, number: number): number {
    const operation = writer.beginMessage(field);
    this.range(writer, PATH, this.view.path);
    writer.integerField(SECOND, number);
    writer.endMessage(operation);
    return 0;
  }

  private versioned(writer: ByteWriter, field: number): number {
    const operation = writer.beginMessage(field);
    this.range(writer, PATH, this.view.path);
    if (this.view.version !== ANY_VERSION) writer.integerField(SECOND, this.view.version, true);
    writer.endMessage(operation);
    return 0;
  }

  private setData(writer: ByteWriter, field: number): number {
    const { view } = this;
    if (this.isTooLong(view.data)) return ErrorCode.DATATOOLARGE;
    const operation = writer.beginMessage(field);
    this.range(writer, SetDataField.path, view.path);
    this.range(writer, SetDataField.data, view.data);
    if (view.version !== ANY_VERSION) writer.integerField(SetDataField.version, view.version, true);
    writer.booleanField(SetDataField.noData, view.data.isNull);
    writer.endMessage(operation);
    return 0;
  }

  private create(writer: ByteWriter, field: number): number {
    const { view } = this;
    if (this.isTooLong(view.data)) return ErrorCode.DATATOOLARGE;
    const { flags } = view;
    const isTtl = flags === CreateFlag.ttl || flags === CreateFlag.ttlSequential;
    const isEphemeral = flags === CreateFlag.ephemeral || flags === CreateFlag.ephemeralSequential;
    const isSequential =
      flags === CreateFlag.persistentSequential || flags === CreateFlag.ephemeralSequential || flags === CreateFlag.ttlSequential;
    // Encode an invalid create mode or TTL as a TTL znode with no TTL value, which the tree rejects. Because the tree does the rejecting,
    // this error comes in the same order as in ZooKeeper, relative to other checks and to other operations of a multi.
    const isInvalid = flags < CreateFlag.persistent || flags > CreateFlag.ttlSequential || (!isTtl && view.ttlMs >= 0);
    const operation = writer.beginMessage(field);
    this.range(writer, CreateField.path, view.path);
    this.range(writer, CreateField.data, view.data);
    const kind =
      isTtl || isInvalid
        ? NodeKindNumber.ttl
        : isEphemeral
          ? NodeKindNumber.ephemeral
          : flags === CreateFlag.container
            ? NodeKindNumber.container
            : NodeKindNumber.persistent;
    writer.integerField(CreateField.kind, kind);
    writer.booleanField(CreateField.sequential, isSequential);
    if (isTtl) writer.integerField(CreateField.ttlMs, Math.min(Number.MAX_SAFE_INTEGER, Math.max(0, view.ttlMs)));
    this.acls(writer, CreateField.acl);
    writer.booleanField(CreateField.noData, view.data.isNull);
    writer.endMessage(operation);
    return 0;
  }

  /**
   * Writes the ACL of a create or setACL request.
   * An empty ACL causes INVALIDACL in ZooKeeper but means open access in Grove. An empty ACL is therefore encoded as an invalid entry,
   * which the tree rejects at the same point in its checks as ZooKeeper would. A create request's fully open ACL is omitted, so that the
   * tree does not have to parse it. Undefined permission bits are dropped; ZooKeeper stores them, but they grant nothing.
   */
  private acls(writer: ByteWriter, field: number): void {
    const { view, acl } = this;
    const reader = aclReader.reset(this.reader.buffer, view.aclStart, this.reader.end);
    if (view.aclCount === 0) writer.presentBytesField(field, NOTHING);
    for (let left = view.aclCount; left > 0; left -= 1) {
      readAcl(reader, acl);
      const permissions = acl.rights & PERMISSIONS_ALL;
      if (view.aclCount === 1 && field === CreateField.acl && permissions === PERMISSIONS_ALL && this.isAnyone()) return;
      const entry = writer.beginMessage(field);
      writer.integerField(1, permissions);
      const identity = writer.beginMessage(2);
      this.range(writer, 1, acl.scheme);
      this.range(writer, 2, acl.id);
      writer.endMessage(identity);
      // If the entry grants no permissions, set the flag that marks the empty permission set as intentional.
      writer.booleanField(3, permissions === 0);
      writer.endMessage(entry);
    }
  }

  private isTooLong({ start, end }: ByteRange): boolean {
    return end - start > this.dataBytesMax;
  }

  private isAnyone(): boolean {
    return this.equals(this.acl.scheme, 'world') && this.equals(this.acl.id, 'anyone');
  }

  private isConfig(): boolean {
    return this.equals(this.view.path, CONFIG_PATH);
  }

  private isRoot(): boolean {
    return this.equals(this.view.path, '/');
  }

  private equals(range: ByteRange, text: string): boolean {
    if (range.end - range.start !== text.length) return false;
    const { buffer } = this.reader;
    for (let at = 0; at < text.length; at += 1) if (buffer[range.start + at] !== text.charCodeAt(at)) return false;
    return true;
  }

  private setWatches(writer: ByteWriter, lists: number): number {
    const { reader } = this;
    const operation = writer.beginMessage(OperationField.setWatches);
    writer.integerField(SetWatchesField.relativeZxid, Math.max(0, reader.integer()));
    for (let list = 0; list < lists; list += 1) {
      for (let left = reader.count(4); left > 0 && !reader.failed; left -= 1) {
        reader.range();
        writer.presentBytesField(SetWatchesField.lists + list, reader.buffer, reader.start, reader.stop);
      }
    }
    writer.booleanField(SetWatchesField.asZooKeeper, true);
    writer.endMessage(operation);
    return reader.failed ? ErrorCode.MARSHALLINGERROR : 0;
  }

  private multi(writer: ByteWriter): number {
    const multi = writer.beginMessage(OperationField.multi);
    const error = this.parts((type) => {
      const part = writer.beginMessage(MultiField.parts);
      let code: number = ErrorCode.MARSHALLINGERROR;
      switch (type) {
        case OpCode.create:
        case OpCode.create2:
        case OpCode.createContainer:
        case OpCode.createTtl:
          code = this.create(writer, MultiField.create);
          break;
        case OpCode.delete:
          code = this.versioned(writer, MultiField.delete);
          break;
        case OpCode.setData:
          code = this.setData(writer, MultiField.setData);
          break;
        case OpCode.check:
          code = this.versioned(writer, MultiField.check);
          break;
      }
      writer.endMessage(part);
      return code;
    });
    writer.endMessage(multi);
    return error;
  }

  private multiRead(writer: ByteWriter): number {
    const multi = writer.beginMessage(OperationField.multiRead);
    const error = this.parts((type) => {
      if (type !== OpCode.getData && type !== OpCode.getChildren) return ErrorCode.MARSHALLINGERROR;
      const part = writer.beginMessage(MultiReadField.parts);
      this.path(writer, type === OpCode.getData ? MultiReadField.getData : MultiReadField.getChildren);
      writer.endMessage(part);
      return 0;
    });
    writer.endMessage(multi);
    return error;
  }

  private parts(write: (type: number) => number): number {
    const { reader, view, header } = this;
    this.partTypes.length = 0;
    for (readMultiHeader(reader, header); !header.done && !reader.failed; readMultiHeader(reader, header)) {
      if (!readOperation(reader, header.type, view) || reader.failed) return ErrorCode.MARSHALLINGERROR;
      this.partTypes.push(header.type === OpCode.getData && this.isConfig() ? CONFIG_PART : header.type);
      const code = write(header.type);
      if (code !== 0) return code;
    }
    this.note = Uint8Array.from(this.partTypes);
    return reader.failed ? ErrorCode.MARSHALLINGERROR : 0;
  }
}

const aclReader = new JuteReader();

function beginRequest(writer: ByteWriter, id: number): number {
  const request = writer.beginMessage(RequestField.requests);
  writer.integerField(RequestField.id, id);
  return request;
}
