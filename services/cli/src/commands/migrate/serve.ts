import { serveFiles } from '@grove/migration';
import type { Context } from '../../client/context';
import { usageError } from '../../errors/cli-error';
import { unlessInterrupted } from '../../output/interrupt';

/** Implements `grove migrate serve`. */
export async function serve({ terminal }: Context, options: { readonly writable?: boolean }): Promise<void> {
  if (terminal.isInteractive || terminal.readLines === undefined)
    throw usageError(
      '`grove migrate serve` is started by the option --via, and cannot run in a terminal; do not pass -t to ssh or kubectl',
    );
  await unlessInterrupted(
    terminal,
    serveFiles(terminal.readLines(), (bytes) => terminal.out(bytes), options.writable),
  );
}
