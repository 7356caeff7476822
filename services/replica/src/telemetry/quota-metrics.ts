import { Gauge, type Registry } from 'prom-client';
import type { DiagnosisApi } from '@grove/engine';
import { QUOTA_NAME, decodeUtf8, quotaNamePath, type QuotaUse } from '@grove/wire';

/** `name` is unvalidated text. */
export type NamedQuota = QuotaUse & { readonly name: string };

const NAMES_MAX = 100;
/** More than a valid name has. */
const NAME_BYTES_READ = 100;
const UNNAMED = 'unnamed';
const RESOURCES = [
  { resource: 'znodes', used: 'count', hard: 'countHard', soft: 'countSoft' },
  { resource: 'bytes', used: 'bytes', hard: 'bytesHard', soft: 'bytesSoft' },
] as const;

export function namedQuotas(diagnosis: DiagnosisApi): NamedQuota[] {
  return diagnosis
    .quotas()
    .map((use) => ({ ...use, name: decodeUtf8(diagnosis.dataPrefix(quotaNamePath(use.path), NAME_BYTES_READ)) ?? '' }));
}

/** Returns, for each label and resource, the quota that is closest to its hard limit, or else to its soft limit. */
function fullestQuotas(quotas: readonly NamedQuota[]) {
  const names = [...new Set(quotas.map(({ name }) => name))].filter((name) => QUOTA_NAME.test(name));
  const shown = new Set(names.sort().slice(0, NAMES_MAX));
  return [...Map.groupBy(quotas, ({ name }) => (shown.has(name) ? name : UNNAMED))].flatMap(([label, group]) =>
    RESOURCES.map(({ resource, ...fields }) =>
      group
        .map((use) => ({
          labels: { quota: label, resource },
          used: use[fields.used],
          hard: use.quota[fields.hard],
          soft: use.quota[fields.soft],
        }))
        .reduce((one, other) =>
          (shareOf(other.used, other.hard) - shareOf(one.used, one.hard) || shareOf(other.used, other.soft) - shareOf(one.used, one.soft)) >
          0
            ? other
            : one,
        ),
    ),
  );
}

function shareOf(used: number, limit: number): number {
  return limit < 0 ? -1 : used / Math.max(1, limit);
}

/** Registers the gauges of the quotas. Their label is a name and not a path, because the metrics port needs no credentials. */
export function declareQuotas(registry: Registry, quotas: () => readonly NamedQuota[]): void {
  const used: Gauge<'quota' | 'resource'> = new Gauge({
    name: 'grove_quota_used',
    help: `Use of a quota, by \`quota\` (its name) and \`resource\` (znodes or bytes). Quotas without a name, and beyond ${NAMES_MAX} names, are called ${UNNAMED}. If several quotas have one name, the fullest is shown.`,
    labelNames: ['quota', 'resource'],
    registers: [registry],
    collect: () => {
      used.reset();
      for (const each of fullestQuotas(quotas())) used.set(each.labels, each.used);
    },
  });
  const limit: Gauge<'quota' | 'resource' | 'kind'> = new Gauge({
    name: 'grove_quota_limit',
    help: 'The limits of the quotas in grove_quota_used, by `kind` (hard or soft). A limit that is not set has no series.',
    labelNames: ['quota', 'resource', 'kind'],
    registers: [registry],
    collect: () => {
      limit.reset();
      for (const each of fullestQuotas(quotas()))
        for (const kind of ['hard', 'soft'] as const) if (each[kind] >= 0) limit.set({ ...each.labels, kind }, each[kind]);
    },
  });
}
