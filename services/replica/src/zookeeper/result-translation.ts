import {
  ByteReader,
  ErrorCode,
  MultiPartResultView,
  MultiReadPartResultView,
  NodeKindNumber,
  ResultView,
  StatView,
  decodeMessage,
  type AnswerView,
  type Identity,
} from '@grove/wire';
import {
  OpCode,
  writeMultiEnd,
  writeMultiError,
  writeMultiHeader,
  writeStat,
  zooKeeperErrorOf,
  type JuteWriter,
  type ZooKeeperStat,
} from '@grove/zookeeper-wire';
import { CONFIG_NOTE, CONFIG_PART } from './request-translation';

const NOTHING = new Uint8Array(0);
/** Grove represents the open ACL as an empty list. */
const OPEN_ACL = [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }];

type EncodedResult = Pick<AnswerView, 'resultField' | 'resultStart' | 'resultEnd'>;

/** Translates an encoded grove.v1 result directly into the body of a ZooKeeper reply. */
export class ResultTranslation {
  /** True if the most recently written multiRead reply lacks a result because that result did not fit into the engine's response. */
  isIncomplete = false;
  private readonly reader = new ByteReader();
  private readonly result = new ResultView();
  private readonly stat: StatView & ZooKeeperStat = Object.assign(new StatView(), { ephemeralOwner: 0 });

  constructor(
    private readonly writer: JuteWriter,
    /** Converts the data of /zookeeper/config to ZooKeeper's format. */
    private readonly configOf: (version: number, data: Uint8Array) => Uint8Array,
    private readonly enforcesQuota = false,
    /** Returns the ID under which clients know a session. */
    private readonly shownIdOf: (sessionId: number) => number | bigint = (sessionId) => sessionId,
  ) {}

  /** Writes the reply body for a request of the given type. `note` is the data saved with the request. */
  write(frame: Uint8Array, encoded: EncodedResult, type: number, failed: boolean, note: Uint8Array | null): void {
    const { writer } = this;
    const result = this.result.read(this.reader.reset(frame, encoded.resultStart, encoded.resultEnd), encoded.resultField);
    this.isIncomplete = false;
    switch (type) {
      case OpCode.getData:
      case OpCode.reconfig:
      case OpCode.exists:
      case OpCode.setData:
      case OpCode.setAcl:
        return this.dataAndStat(frame, type === OpCode.getData || type === OpCode.reconfig, note === CONFIG_NOTE);
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTtl:
        writer.range(frame, result.pathStart, result.pathEnd);
        return type === OpCode.create ? undefined : writeStat(writer, this.statOf(frame));
      case OpCode.getChildren:
      case OpCode.getChildren2:
        this.texts(frame, result.childrenCount, result.childrenKey);
        return type === OpCode.getChildren ? undefined : writeStat(writer, this.statOf(frame));
      case OpCode.getEphemerals:
        return this.texts(frame, result.pathsCount, result.pathsKey);
      case OpCode.getAcl: {
        const { acl = [] } = decodeMessage('GetAclResponse', frame, encoded.resultStart, encoded.resultEnd) ?? {};
        writer.int32(Math.max(1, acl.length));
        for (const { rights, identity } of acl.length === 0 ? OPEN_ACL : acl) {
          writer.int32(rights);
          this.identity(identity);
        }
        return writeStat(writer, this.statOf(frame));
      }
      case OpCode.whoAmI: {
        const { identities = [] } = decodeMessage('WhoAmIResponse', frame, encoded.resultStart, encoded.resultEnd) ?? {};
        writer.int32(identities.length);
        return identities.forEach((identity) => this.identity(identity));
      }
      case OpCode.sync:
        return note === null ? undefined : writer.range(note);
      case OpCode.getAllChildrenNumber:
        return writer.int32(result.count);
      case OpCode.multi:
      case OpCode.multiRead:
        return this.multi(frame, type === OpCode.multiRead, failed, note ?? NOTHING);
      case OpCode.addWatch:
        // The body of this result is a ZooKeeper ErrorResponse with error code 0.
        return writer.int32(0);
      default:
      // delete, removeWatches, checkWatches, setWatches, closeSession and check have no reply body.
    }
  }

  private dataAndStat(frame: Uint8Array, withData: boolean, isConfig: boolean): void {
    const { writer } = this;
    const { dataStart, dataEnd, noData } = this.result;
    const stat = this.statOf(frame);
    // Return the data of /zookeeper/config in ZooKeeper's format instead of the stored format.
    const config = isConfig && !noData ? this.configOf(stat.mzxid, frame.subarray(dataStart, dataEnd)) : null;
    if (config !== null) stat.dataLength = config.length;
    if (withData && noData) writer.null();
    else if (withData && config !== null) writer.range(config);
    else if (withData) writer.range(frame, dataStart, dataEnd);
    writeStat(writer, stat);
  }

  /** Writes the list of strings that has this key in the result. */
  private texts(frame: Uint8Array, count: number, key: number): void {
    const reader = this.reader.reset(frame, this.result.messageStart, this.result.messageEnd);
    this.writer.int32(count);
    while (reader.seek(key)) this.writer.range(frame, reader.span(), reader.position);
  }

  private identity({ scheme, id }: Identity): void {
    this.writer.string(scheme);
    this.writer.string(id);
  }

  /** `types` holds the opcodes of the requested operations. */
  private multi(frame: Uint8Array, isRead: boolean, failed: boolean, types: Uint8Array): void {
    const { writer } = this;
    const { messageStart, messageEnd, resultsKey } = this.result;
    const part = isRead ? new MultiReadPartResultView() : new MultiPartResultView();
    let isIncomplete = false;
    for (let at = 0, parts = new ByteReader(frame, messageStart, messageEnd); parts.seek(resultsKey); at += 1) {
      const { code } = part.read(this.reader.reset(frame, parts.span(), parts.position));
      const isConfig = types[at] === CONFIG_PART;
      const type = isConfig ? OpCode.getData : (types[at] ?? 0);
      isIncomplete ||= isRead && (code === ErrorCode.DATATOOLARGE || code === ErrorCode.LISTTOOLONG);
      if (failed || code !== 0) writeMultiError(writer, zooKeeperErrorOf(code, this.enforcesQuota));
      else {
        // As in ZooKeeper, all create results that include a Stat use the create2 opcode.
        writeMultiHeader(writer, type === OpCode.createContainer || type === OpCode.createTtl ? OpCode.create2 : type, 0);
        this.write(frame, part, type, false, isConfig ? CONFIG_NOTE : null);
      }
    }
    this.isIncomplete = isIncomplete;
    writeMultiEnd(writer);
  }

  /** Returns the result's Stat in ZooKeeper's form, which does not reveal container or TTL status. */
  private statOf(frame: Uint8Array): ZooKeeperStat {
    const stat = this.stat.read(this.reader.reset(frame, this.result.statStart, this.result.statEnd));
    stat.ephemeralOwner = stat.kind === NodeKindNumber.ephemeral ? this.shownIdOf(stat.ownerSessionId) : 0;
    return stat;
  }
}
