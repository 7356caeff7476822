import * as migration from '@grove/migration/operator-error';
import { CliError } from '../errors/cli-error';
import { Interrupted } from '../output/interrupt';

/** Converts an expected failure of packages/migration to the CLI's error, which has an exit code. Returns other errors unchanged. */
export function asCliError(error: unknown): unknown {
  if (error instanceof migration.Interrupted) return new Interrupted();
  return error instanceof migration.OperatorError ? new CliError(error.message, error.isUsageError ? 2 : 1) : error;
}
