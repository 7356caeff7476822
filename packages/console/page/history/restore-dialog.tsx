import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { countText } from '../count-text';
import { Dialog } from '../dialog';
import { formatCount } from '../human';
import { MAY_BE_INCOMPLETE } from '../tree/policy-restriction';
import { EarlierMoment } from './earlier-deletions';
import { HistoryError } from './history-error';
import type { HistoryEntry } from './history-entry';
import { LocalTime } from './local-time';
import { PathList } from './path-list';
import { startRestore, type RestoreChoices, type RestoreReport, type RestoreRun } from './restore-run';
import { RestoreSteps } from './restore-steps';
import { restoreTargetOf, type RestoreMoment, type RestoreTarget } from './restore-target';
import { readWholeWrite, type WholeWrite } from './whole-write';

const PATHS_NAMED = 3;

export interface RestoreSubject {
  readonly entry: HistoryEntry;
  readonly moment: RestoreMoment;
}

interface Props extends RestoreSubject {
  readonly onClose: (mayHaveWritten: boolean) => void;
}

const choiceLabels: readonly (readonly [keyof RestoreChoices, string])[] = [
  ['withDescendants', 'Include descendants'],
  ['overwrite', 'Overwrite the data and ACL of znodes that have changed since then'],
  ['deleteNewer', 'Delete znodes that were created since then'],
];

/** Previews a restore, and performs it after the user has confirmed that preview. */
export function RestoreDialog({ entry, moment, onClose }: Props): JSX.Element {
  const [target, setTarget] = useState(() => restoreTargetOf(entry, moment));
  /** Undefined until it is known whether the entry's write has other changes. */
  const [whole, setWhole] = useState<WholeWrite | null | undefined>(moment === 'before' ? undefined : null);
  const [wholeError, setWholeError] = useState<unknown>(null);
  const { roots } = target;
  const hasSubtrees = roots.some(({ isSubtree }) => isSubtree);
  const [choices, setChoices] = useState<RestoreChoices>({ withDescendants: hasSubtrees, overwrite: false, deleteNewer: false });
  /** The latest preview and the choices that it was made with. Only a preview of the current choices can be confirmed. */
  const [previewed, setPreviewed] = useState<{ readonly choices: RestoreChoices; readonly run: RestoreRun } | null>(null);
  const [run, setRun] = useState<RestoreRun | null>(null);
  const [acceptsOmissions, setAcceptsOmissions] = useState(false);
  const stop = useRef<(() => void) | null>(null);
  const cover = (next: RestoreTarget): void => {
    setTarget({ ...next, zxid: target.zxid });
    setChoices({ ...choices, withDescendants: next.roots.some(({ isSubtree }) => isSubtree) });
  };
  useEffect(() => {
    if (whole !== undefined) return undefined;
    const ending = new AbortController();
    readWholeWrite(entry, ending.signal).then((found) => {
      if (found !== null) cover(found.target);
      setWhole(found);
    }, setWholeError);
    return () => ending.abort();
  }, []);
  useEffect(() => {
    if (whole === undefined) return undefined;
    return startRestore(target, choices, null, (next) => next.state !== 'canceled' && setPreviewed({ choices, run: next }));
  }, [choices, whole]);
  useEffect(() => () => stop.current?.(), []);
  const isRunning = run?.state === 'running';

  const preview = previewed?.choices === choices ? previewed.run : null;
  const mayBeIncomplete = preview?.report.mayBeIncomplete === true;
  const isReady = preview?.state === 'done' && preview.report.written > 0 && (acceptsOmissions || !mayBeIncomplete);
  const close = (): void => (isRunning ? stop.current?.() : onClose(stop.current !== null));
  const confirm = (): void => {
    if (isReady) stop.current = startRestore(target, choices, preview.report, setRun);
  };
  const previewAgain = (): void => {
    setRun(null);
    setChoices({ ...choices });
  };
  const previewAt = (zxid: number): void => {
    setTarget({ ...target, zxid });
    setPreviewed(null);
    previewAgain();
  };
  const earlier = preview?.state === 'done' && !isRunning ? preview.report.earlier : null;
  const isUnsuccessful =
    run === null ? preview?.state === 'failed' : !isRunning && (run.state !== 'done' || run.report.count('FAILED', 'CONFLICT') > 0);
  const timeMs = previewed?.run.report.range.first?.timeMs;
  const offered = choiceLabels.filter(([name]) => name !== 'withDescendants' || hasSubtrees || roots.length === 1);
  const leavesCopy = target.mayBeMove && !choices.deleteNewer && preview?.state === 'done' && preview.report.count('KEEP_NEWER') > 0;
  return (
    <Dialog
      title={`Restore ${roots.length === 1 ? (roots[0]?.path ?? '') : countText(roots.length, 'path')}`}
      onClose={close}
      isBusy={isRunning}
      onStop={close}
    >
      <div class="restore">
        <p>
          To {roots.length === 1 ? 'its' : 'their'} state at zxid {target.zxid}
          {timeMs !== undefined && [' (', <LocalTime ms={timeMs} />, ')']}.
        </p>
        {earlier !== null && <EarlierMoment earlier={earlier} onChoose={previewAt} />}
        {mayBeIncomplete && <p class="warning">{MAY_BE_INCOMPLETE}</p>}
        {run === null ? (
          <>
            <Scope target={target} />
            <div role="group" aria-label="Options" hidden={whole === undefined}>
              {whole !== undefined && whole !== null && (
                <label class="choice">
                  <input
                    type="checkbox"
                    checked={roots === whole.target.roots}
                    onChange={({ currentTarget }) => cover(currentTarget.checked ? whole.target : restoreTargetOf(entry, moment))}
                  />
                  <span>
                    Undo the whole write, which also changed <PathList paths={whole.unlisted} shownMax={PATHS_NAMED} />
                  </span>
                </label>
              )}
              {offered.map(([name, label]) => (
                <label key={name} class="choice">
                  <input
                    type="checkbox"
                    checked={choices[name]}
                    onChange={(event) => setChoices({ ...choices, [name]: event.currentTarget.checked })}
                  />
                  {label}
                </label>
              ))}
              {mayBeIncomplete && (
                <label class="choice">
                  <input
                    type="checkbox"
                    checked={acceptsOmissions}
                    onChange={(event) => setAcceptsOmissions(event.currentTarget.checked)}
                  />
                  Accept an incomplete result
                </label>
              )}
            </div>
            {leavesCopy && (
              <p class="warning">If this change was a move, select Delete to remove the other copy. Otherwise, both copies will exist.</p>
            )}
            {wholeError === null ? <Preview run={preview} /> : <HistoryError error={wholeError} />}
          </>
        ) : (
          <Outcome run={run} planned={preview?.report.written ?? 0} />
        )}
      </div>
      <div class="actions">
        {isUnsuccessful && (
          <button type="button" onClick={previewAgain}>
            Preview again
          </button>
        )}
        <button type="button" autofocus onClick={close}>
          {run === null ? 'Cancel' : isRunning ? 'Stop' : 'Close'}
        </button>
        {run === null && (
          <button
            type="button"
            class={isReady && preview.report.count('OVERWRITE', 'DELETE') > 0 ? 'danger' : 'main'}
            disabled={!isReady}
            onClick={confirm}
          >
            {isReady ? writesText(preview.report, 'Restore', 'Delete') : 'Restore'}
          </button>
        )}
      </div>
    </Dialog>
  );
}

/** Names the paths that the restore covers, unless the title says it all. */
function Scope({ target: { roots, widenedFrom } }: { readonly target: RestoreTarget }): JSX.Element | null {
  const paths = <PathList paths={roots.map(({ path }) => path)} />;
  if (widenedFrom === null) return roots.length === 1 ? null : <p>Limited to the paths of this change: {paths}</p>;
  return (
    <p>
      Limited to the {countText(widenedFrom.length, 'path')} of this change below {paths}
    </p>
  );
}

function Preview({ run }: { readonly run: RestoreRun | null }): JSX.Element {
  if (run?.state === 'failed') return <HistoryError error={run.error} />;
  if (run?.state !== 'done') {
    const total = run?.report.total ?? 0;
    return (
      <p class="faint" role="status">{`Comparing with the current state…${total === 0 ? '' : ` ${countText(total, 'znode')} so far`}`}</p>
    );
  }
  return (
    <>
      <p class={run.report.written === 0 ? '' : 'faint'} role="status">
        {previewText(run.report)}
      </p>
      <RestoreSteps report={run.report} isPreview />
    </>
  );
}

function previewText(report: RestoreReport): string {
  if (report.written > 0) return 'A restore is not atomic. A znode that changes after this preview is kept and reported.';
  if (report.total === 0) return 'Nothing to restore: there is no difference from that state.';
  const hints = [
    ...(report.count('KEEP_CHANGED') > 0 ? ['To undo the changes, select Overwrite.'] : []),
    ...(report.count('KEEP_NEWER') > 0 ? ['To remove the newer znodes, select Delete.'] : []),
  ];
  return ['Nothing to restore with these options.', ...hints].join(' ');
}

/** Counts the znodes that a restore brings back apart from those that it deletes. */
function writesText(report: RestoreReport, restore: string, remove: string): string {
  const [restored, deleted] = [report.count('CREATE', 'OVERWRITE'), report.count('DELETE')];
  if (restored === 0 && deleted > 0) return `${remove} ${countText(deleted, 'znode')}`;
  return `${restore} ${countText(restored, 'znode')}${deleted === 0 ? '' : ` and ${remove.toLowerCase()} ${formatCount(deleted)}`}`;
}

function Outcome({ run: { state, report, error }, planned }: { readonly run: RestoreRun; readonly planned: number }): JSX.Element {
  const { earlier } = report;
  const problems = report.count('FAILED', 'CONFLICT') + (earlier === null || earlier.burstRoot === null ? 0 : earlier.paths.length);
  const written = `${formatCount(report.written)} of ${countText(planned, 'znode')}`;
  if (state === 'running') {
    return (
      <>
        <p role="status">{`Restoring… ${written}`}</p>
        <progress max={planned} value={report.written} aria-label="Restored znodes" />
      </>
    );
  }
  const kept = report.count('KEEP_CHANGED');
  const keptText = kept === 0 ? '' : ` The restore is incomplete: ${formatCount(kept)} changed since then and kept.`;
  const texts = {
    done:
      problems === 0
        ? `${writesText(report, 'Restored', 'Deleted')}.${keptText}`
        : `The restore is incomplete: ${writesText(report, 'restored', 'deleted')}, ${formatCount(problems)} not restored.`,
    canceled: `Stopped after at least ${written}. Completed writes remain; preview again to continue.`,
    failed: `The restore was interrupted after at least ${written}. Completed writes remain; preview again to continue.`,
  };
  return (
    <>
      <p class={state === 'done' && problems + kept === 0 && !report.mayBeIncomplete ? 'restored' : 'warning'} role="status">
        {texts[state]}
      </p>
      <HistoryError error={error} />
      <RestoreSteps report={report} isPreview={false} />
    </>
  );
}
