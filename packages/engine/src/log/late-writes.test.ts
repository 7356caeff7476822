import { EntryGroupBuilder, EntryKind, encodeBlockBody, visitBlockBody } from '@grove/wire';
import { withoutLateWrites } from './late-writes';

/** Returns the kinds of the entries that a leader logs if `capacity` more IDs fit before the unchecked ones are evicted. */
function kindsLogged(hasId: readonly boolean[], capacity: number, isForgottenZxidReplicated = false): number[] {
  const builder = new EntryGroupBuilder();
  const entry = { kind: EntryKind.command, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
  for (const has of hasId)
    builder.add({ ...entry, requestId: new Uint8Array(has ? 16 : 0), firstUncheckedZxid: 9 }, Uint8Array.of(1), 0, 1);
  const mayForget = (_fromZxid: number, added: number): boolean => added > capacity;
  const tree = {
    requestIds: {
      forgottenZxid: 0,
      isForgottenZxidReplicated,
      isForgottenZxidAssumed: false,
      zxidOf: () => null,
      remember: () => () => false,
      mayForget,
    },
    lastTimeMs: 1,
    clockOffsetMs: 0,
  };
  const groups = withoutLateWrites([builder.take(1, 1, 1)], tree, 0, hasId.length, 1);
  const kinds: number[] = [];
  visitBlockBody(encodeBlockBody(1, groups), hasId.length, { onTime: () => undefined, onEntry: (_origin, { kind }) => kinds.push(kind) });
  return kinds;
}

const { command, noop } = EntryKind;

test.each([
  ['keeps a block that evicts nothing', 4, false, [command, command, command, command]],
  ['refuses only the writes behind an eviction', 1, false, [command, command, command, noop]],
  ['keeps writes without an ID if all others are late', -1, false, [noop, command, noop, noop]],
  ['leaves the decision to a tree that makes it', -1, true, [command, command, command, command]],
])('P8 the leader %s', (_name, capacity, isReplicated, kinds) => {
  expect(kindsLogged([true, false, true, true], capacity, isReplicated)).toEqual(kinds);
});
