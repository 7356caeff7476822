import type { JSX } from 'preact';
import { CallError } from '../calls';
import { ErrorNote } from '../components';
import { UserText } from '../user-text';

/** Returns the cause and the remedy of an error that is specific to the history, or null for other errors. */
export function explainHistoryError({ code, reason }: CallError): readonly [cause: string, remedy: string] | null {
  if (code === 'unimplemented') {
    return ['The history is disabled.', 'To record changes, start the replicas with a --history-retention-ms greater than 0.'];
  }
  if (reason === 'COMPACTED') return ['That moment is not retained.', 'Choose another moment.'];
  if (reason === 'LISTTOOLONG') return ['This subtree is too large for one query.', 'Open a smaller subtree, or exclude the descendants.'];
  return null;
}

/** Renders an error of a history RPC, or nothing if there is no error. */
export function HistoryError({ error }: { readonly error: unknown }): JSX.Element {
  const explanation = error instanceof CallError ? explainHistoryError(error) : null;
  if (explanation === null || !(error instanceof CallError)) return <ErrorNote error={error} />;
  return (
    <div class="warning" role="alert">
      <p>
        <strong>{explanation[0]}</strong> {explanation[1]}
      </p>
      <p class="faint">
        <UserText text={error.message} />
      </p>
    </div>
  );
}
