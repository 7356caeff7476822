// @ts-check
import { code, page, table } from './markdown.mjs';

/** The causes that have no fixed message. */
const OTHER_CAUSES = {
  MOMENT_IN_FUTURE: 'the zxid or the time of a history call is in the future',
  ZOOKEEPER_AUTHORITATIVE: 'ZooKeeper was authoritative at that moment, so no replica has it',
  ZOOKEEPER_IN_PERIOD: 'ZooKeeper was authoritative during a part of that period',
  PEER_PORT: "the call was sent to a peer port; use the replica's client port",
  UNREACHABLE: 'TypeScript only: the client could not connect to the endpoint',
  CONNECT_TIMEOUT: 'TypeScript only: no replica opened a session in time',
};

/**
 * @param {NodeJS.Require} load
 * @param {(path: string) => string} read
 * @returns {string}
 */
export function errorsPage(load, read) {
  const { CauseMessage, ErrorCode, GrpcStatus, grpcStatusOf } = load('@grove/wire');
  const { root } = load('protobufjs').parse(read('proto/grove/v1/coordination.proto'), { alternateCommentMode: true });
  const { values, comments } = root.lookupEnum('grove.v1.ErrorCode');
  /** @type {(names: Record<string, number>, number: number) => string | undefined} */
  const nameOf = (names, number) => Object.keys(names).find((name) => names[name] === number);
  const rows = Object.entries(values)
    .filter(([, number]) => number !== ErrorCode.OK)
    .map(([name, number]) => [code(nameOf(ErrorCode, number)), String(number), nameOf(GrpcStatus, grpcStatusOf(number)), comments[name]]);
  const causes = Object.entries({ ...CauseMessage, ...OTHER_CAUSES }).map(([name, text]) => [code(name), text]);
  return page(
    'Errors',
    'A failed operation has one of these codes. In TypeScript, they are the `name` and `code` of a `GroveError`. A unary call also fails with ' +
      'the gRPC status shown; the [gRPC guide](../guides/grpc.md) explains how to read the code from it. ' +
      'Most codes have several causes. If an error has a message (`detail` in TypeScript and Python, `Message` in Go), it names the ' +
      'cause and the remedy, and takes precedence over this table. Test the code in programs, because messages may be reworded.',
    [
      table(['Name', 'Code', 'gRPC status', 'Meaning'], rows),
      '## Causes',
      'Some errors also name their cause: in the trailer or HTTP header `grove-cause`, in the field `cause` on the `Session` stream, and as ' +
        '`causeName` in TypeScript. These names never change, but a later release may add more.',
      table(['Cause', 'Meaning'], causes),
    ],
  );
}
