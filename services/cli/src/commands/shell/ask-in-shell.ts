import type { Interface } from 'node:readline';

/** Asks a question for a running command, while the shell's line editor is paused. Returns null after Ctrl-D or an interruption. */
export async function askInShell(lines: Interface, question: string, interrupted: Promise<void>): Promise<string | null> {
  const cancel = new AbortController();
  const forgetAnswer = (history: string[]): void => void history.shift();
  const editor = { isOpen: true };
  let onClose = (): void => undefined;
  lines.on('history', forgetAnswer);
  process.stdin.setRawMode(true);
  const response = await new Promise<string | null>((resolve) => {
    onClose = () => {
      editor.isOpen = false;
      resolve(null);
    };
    lines.once('close', onClose);
    void interrupted.then(() => resolve(null));
    lines.question(question, { signal: cancel.signal }, resolve);
  });
  cancel.abort();
  lines.off('history', forgetAnswer).off('close', onClose);
  if (editor.isOpen) {
    lines.pause();
    process.stdin.setRawMode(false);
  }
  return response;
}
