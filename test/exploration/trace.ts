import type { Input } from '@grove/raft';
import { configText, messageText } from '@grove/raft/testing/trace';
import type { Action } from './replica';
import type { Step } from './replica-steps';

/** Returns one line for each step. A message that never appears in a trace was lost or is still in flight. */
export function describeTrace(trace: readonly Step[]): string[] {
  return trace.map(({ id, action }, at) => `${String(at + 1).padStart(4)}. replica ${id} ${actionText(action)}`);
}

function actionText(action: Action): string {
  switch (action.type) {
    case 'input':
      return inputText(action.input);
    case 'read':
      return 'starts a linearizable read';
    case 'sync':
      return 'syncs its oldest pending write';
    case 'timer':
      return action.lateMs === 0 ? 'handles its timer' : `handles its timer ${action.lateMs} ms late`;
    case 'restart':
      return `restarts with ${action.isDamaged ? 'a damaged' : 'its'} log up to index ${action.blocks} and commit index ${action.committed}`;
  }
}

function inputText(input: Input): string {
  if (input.type === 'message') return `receives from ${input.from}: ${messageText(input.message)}`;
  if (input.type === 'propose') return 'proposes a write';
  if (input.type === 'proposeConfig') return `proposes the configuration ${configText(input.config)}`;
  if (input.type === 'transferLeadership') return `starts a transfer to replica ${input.to}`;
  return input.type === 'peerReset' ? `loses its connection to replica ${input.peer}` : input.type;
}
