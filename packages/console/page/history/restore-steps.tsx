import type { Json } from '@grove/wire';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { countText } from '../count-text';
import { formatCount } from '../human';
import { useShowMore } from '../show-more';
import { PathText, UserText } from '../user-text';
import { Disclosure } from './disclosure';
import { readHistory } from './history-calls';
import { HistoryError } from './history-error';
import { actions, type Action, type RestoreReport } from './restore-run';
import { ZnodeDifference } from './znode-difference';

const STEPS_SHOWN = 8;

const headings: Readonly<Record<Action, readonly [preview: string, result: string, tone: string]>> = {
  FAILED: ['cannot be restored', 'could not be restored', 'problem'],
  CONFLICT: ['in conflict, will be kept', 'changed after the preview, kept', 'warning'],
  OVERWRITE: ['changed since then, will be overwritten', 'overwritten', 'problem'],
  DELETE: ['created since then, will be deleted', 'deleted', 'problem'],
  KEEP_CHANGED: ['changed since then, will be kept', 'changed since then, kept', 'warning'],
  KEEP_NEWER: ['created since then, will be kept', 'created since then, kept', 'plain'],
  CREATE: ['deleted since then, will be recreated', 'recreated', 'good'],
  SKIP_EPHEMERAL: ['ephemeral, will be skipped', 'ephemeral, skipped', 'plain'],
};

interface Props {
  readonly report: RestoreReport;
  readonly isPreview: boolean;
}

/** Lists the steps of a restore by action. A preview shows what has changed since the moment, and a result shows the problems. */
export function RestoreSteps({ report, isPreview }: Props): JSX.Element {
  const present = actions.filter((action) => report.count(action) > 0);
  return (
    <div class="restore-steps">
      {present.map((action) => {
        const [preview, result, tone] = headings[action];
        const summary = (
          <>
            <span class={`state is-${tone}`}>{countText(report.count(action), 'znode')}</span> {isPreview ? preview : result}
          </>
        );
        const isOpen = action === 'FAILED' || action === 'CONFLICT' || (isPreview && action !== 'SKIP_EPHEMERAL');
        return (
          <Disclosure key={action} summary={summary} isOpenAtFirst={isOpen}>
            <StepList report={report} action={action} hasDifferences={isPreview && (action === 'OVERWRITE' || action === 'KEEP_CHANGED')} />
          </Disclosure>
        );
      })}
    </div>
  );
}

interface ListProps {
  readonly report: RestoreReport;
  readonly action: Action;
  readonly hasDifferences: boolean;
}

function StepList({ report, action, hasDifferences }: ListProps): JSX.Element {
  const steps = report.steps(action);
  const { shown, more } = useShowMore(steps, STEPS_SHOWN);
  const unlisted = report.count(action) - steps.length;
  return (
    <div class="change-list">
      {shown.map((step) =>
        hasDifferences ? (
          <Disclosure key={step.path} summary={<StepText step={step} />}>
            <ChangeSince path={step.path} range={report.range} />
          </Disclosure>
        ) : (
          <p key={step.path}>
            <StepText step={step} />
          </p>
        ),
      )}
      {more}
      {more === null && unlisted > 0 && <p class="faint">{`${formatCount(unlisted)} more are not listed.`}</p>}
    </div>
  );
}

function StepText({ step: { path, reason } }: { readonly step: Json.RestoreStep }): JSX.Element {
  return (
    <>
      <span class="path">
        <PathText path={path} />
      </span>{' '}
      <span class="faint">
        <UserText text={reason} />
      </span>
    </>
  );
}

/** Reads and shows how a znode has changed between the state to restore and the previewed state. */
function ChangeSince({ path, range }: { readonly path: string; readonly range: Json.HistoryRange }): JSX.Element {
  const [state, setState] = useState<{ readonly difference?: Json.Difference; readonly error?: unknown }>({});
  useEffect(() => {
    const ending = new AbortController();
    const request = { path, from: { zxid: range.first?.zxid ?? '0' }, to: { zxid: range.last?.zxid ?? '0' } };
    let difference: Json.Difference = { path, dataDiffers: false, aclDiffers: false };
    readHistory('Diff', request, ending.signal, ({ differences }) => {
      difference = differences[0] ?? difference;
      return 'more';
    }).then(
      () => setState({ difference }),
      (error: unknown) => setState({ error }),
    );
    return () => ending.abort();
  }, []);
  if (state.difference === undefined)
    return state.error === undefined ? <p class="faint">Comparing…</p> : <HistoryError error={state.error} />;
  const { before, after, dataDiffers, aclDiffers } = state.difference;
  return (
    <>
      <p class="faint">{dataDiffers || aclDiffers ? 'From then (−) to now (+):' : 'The data and the ACL are the same.'}</p>
      {dataDiffers && <ZnodeDifference before={before} after={after} part="Data" />}
      {aclDiffers && <ZnodeDifference before={before} after={after} part="ACL" />}
    </>
  );
}
