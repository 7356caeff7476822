import { batchesOf, type Cluster } from '@grove/subtree';
import type { Stat } from '@grove/wire';
import type { Context } from '../../client/context';
import { CliError } from '../../errors/cli-error';
import { escapeControlsInLine } from '../../output/escape-controls';
import { jsonData } from '../../output/format';
import { ZnodeDiffer, diffPieces, type DataSide } from '../history/znode-diff';
import { isChange, loadSteps, type ImportPlan } from './import-plan';

/** The number of old values that are read in parallel. */
const VALUES_AT_A_TIME = 64;

interface Change {
  readonly action: 'create' | 'update' | 'delete';
  readonly path: string;
  readonly old: Stat | undefined;
  readonly after: DataSide;
}

/** Implements `grove import --dry-run`. The output is streamed, because the values may not fit in memory. `fields` are for JSON. */
export async function printPlan(context: Context, cluster: Cluster, plan: ImportPlan, withData: boolean, fields: object): Promise<void> {
  const { terminal } = context;
  const isJson = context.output === 'json';
  const differ = new ZnodeDiffer();
  const counts = { create: 0, update: 0, delete: 0 };
  if (isJson) terminal.out(`${JSON.stringify({ ...fields, dryRun: true, digest: plan.digest }).slice(0, -1)},"changes":[`);
  let separator = '';
  for await (const changes of changesOf(cluster, plan)) {
    for (const batch of batchesOf(changes, () => 1, VALUES_AT_A_TIME)) {
      const oldValues = withData ? await cluster.map(batch, (change) => oldValueOf(cluster, change)) : [];
      for (const [index, { action, path, after }] of batch.entries()) {
        const before = oldValues[index] ?? null;
        const diff = withData ? differ.dataLines(before, after) : [];
        counts[action] += 1;
        if (isJson) {
          const values = withData && { before: valueJson(before), after: valueJson(after), diff };
          terminal.out(`${separator}\n${JSON.stringify({ action, path, ...values })}`);
          separator = ',';
        } else terminal.out(`${action} ${escapeControlsInLine(path)}\n`, ...diffPieces(diff));
      }
      await terminal.drained();
    }
  }
  if (isJson) return terminal.out(']}\n');
  terminal.out(`dry run: ${counts.create} to create, ${counts.update} to update, ${counts.delete} to delete\n`);
  terminal.out(`to apply exactly this plan, replace --dry-run with --expect ${plan.digest}\n`);
}

async function* changesOf(cluster: Cluster, { writes, deletions }: ImportPlan): AsyncGenerator<Change[]> {
  for await (const steps of loadSteps(cluster, writes)) {
    yield steps.filter(isChange).map(({ path, znode, existing }) => ({
      action: existing === null ? 'create' : 'update',
      path,
      old: existing?.stat,
      after: { data: znode.data ?? new Uint8Array(0), noData: false },
    }));
  }
  yield deletions.map(({ path, stat }) => ({ action: 'delete', path, old: stat, after: null }));
}

async function oldValueOf(cluster: Cluster, { path, old }: Change): Promise<DataSide> {
  if (old === undefined) return null;
  const found = await cluster.read({ type: 'getData', path, watch: false });
  if (found?.stat.mzxid !== old.mzxid) throw new CliError(`${path} has changed during the dry run; run the command again`);
  return { data: found.data, noData: found.noData === true };
}

function valueJson(side: DataSide): object | null {
  return side && (side.noData ? { data: null } : jsonData(side.data));
}
