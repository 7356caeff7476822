import { CauseMessage, ErrorCode, type OperationView } from '@grove/wire';
import type { ZnodeStore } from '../state/znode-store';
import { Permission, type AccessCheck } from './access-check';
import type { CommandExecutor } from './command-executor';

/** Executes advanceSequence and returns an error code. On success, `commands.row` identifies the znode. */
export function advanceSequence(
  store: ZnodeStore,
  access: AccessCheck,
  commands: CommandExecutor,
  buffer: Uint8Array,
  { pathStart, pathEnd, nextSequence }: OperationView,
): number {
  if (!commands.isValidPath(buffer, pathStart, pathEnd, false)) return commands.badArguments(CauseMessage.INVALID_PATH);
  if (nextSequence < 0) return commands.badArguments('the next sequence number must not be negative');
  if (!access.rules.allows(buffer, pathStart, pathEnd, Permission.admin)) return ErrorCode.NOAUTH;
  const row = store.index.find(buffer, pathStart, pathEnd, commands.scan.hash);
  if (row === 0) return ErrorCode.NONODE;
  if (!access.allows(row, Permission.admin)) return ErrorCode.NOAUTH;
  commands.advanceSequence(row, nextSequence);
  commands.row = row;
  return ErrorCode.OK;
}
