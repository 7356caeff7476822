import { code, page, table } from './markdown.mjs';

export function errorsPage(load, read) {
  const { ErrorCode, GrpcStatus, grpcStatusOf } = load('packages/wire');
  const { root } = load('node_modules/protobufjs').parse(read('proto/grove/v1/coordination.proto'), { alternateCommentMode: true });
  const { values, comments } = root.lookupEnum('grove.v1.ErrorCode');
  const nameOf = (names, number) => Object.keys(names).find((name) => names[name] === number);
  const rows = Object.entries(values)
    .filter(([, number]) => number !== ErrorCode.OK)
    .map(([name, number]) => [code(nameOf(ErrorCode, number)), String(number), nameOf(GrpcStatus, grpcStatusOf(number)), comments[name]]);
  return page(
    'Errors',
    'A failed operation has one of these codes. In TypeScript, they are the `name` and `code` of a `GroveError`. A unary call also fails with ' +
      'the gRPC status shown; the [gRPC guide](../guides/grpc.md) explains how to read the code from it. ' +
      'Most codes have several causes. If an error has a message (`detail` in TypeScript and Python, `Message` in Go), it names the ' +
      'cause and the remedy, and takes precedence over this table. Test the code in programs, because messages may be reworded.',
    [table(['Name', 'Code', 'gRPC status', 'Meaning'], rows)],
  );
}
