import type { Context } from '../../client/context';
import { CliError } from '../../errors/cli-error';

/** Asks a yes-or-no question at a terminal, and throws unless the answer is yes. Does nothing if there is no terminal. */
export async function confirm({ terminal }: Context, question: string): Promise<void> {
  if (terminal.ask === undefined) return;
  const answer = await terminal.ask(`${question} [y/N] `);
  if (!/^y(?:es)?$/i.test(answer?.trim() ?? '')) throw new CliError('not confirmed; nothing was changed');
}

/** Asks a question at a terminal whose default answer is yes. Throws if the answer is neither yes nor no. */
export async function choose({ terminal }: Context, question: string): Promise<boolean> {
  const answer = (await terminal.ask?.(`${question} [Y/n] `))?.trim();
  if (answer === undefined || !/^(?:y|yes|n|no)?$/i.test(answer)) throw new CliError('not confirmed; nothing was changed');
  return !/^n/i.test(answer);
}
