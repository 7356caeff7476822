import type { Json } from '@grove/wire';

export interface Child {
  readonly name: string;
  /** Undefined if the stat was not requested, or if the caller may not read the child. */
  readonly stat?: Json.Stat | undefined;
}

export const childColumns = ['Name', 'Size', 'Children', 'Modified', 'Kind'] as const;
export type ChildColumn = (typeof childColumns)[number];

export interface ChildOrder {
  readonly column: ChildColumn;
  readonly isDescending: boolean;
}

const kindRanks = ['NODE_KIND_CONTAINER', 'NODE_KIND_EPHEMERAL', 'NODE_KIND_PERSISTENT', 'NODE_KIND_TTL'];

const keys: Readonly<Record<Exclude<ChildColumn, 'Name'>, (stat: Json.Stat) => number>> = {
  Size: ({ dataLength }) => dataLength,
  Children: ({ numChildren }) => numChildren,
  Modified: ({ mtimeMs }) => Number(mtimeMs),
  Kind: ({ kind }) => kindRanks.indexOf(kind),
};

/** Sorts children that are in name order. Equal children stay in that order, and those without a stat come last. */
export function sortChildren(children: readonly Child[], { column, isDescending }: ChildOrder): readonly Child[] {
  if (column === 'Name') return isDescending ? children.toReversed() : children;
  const sign = isDescending ? -1 : 1;
  return children
    .map((child) => ({
      child,
      key: child.stat === undefined ? Number.MAX_VALUE : sign * keys[column](child.stat),
      owner: column === 'Kind' ? sign * Number(child.stat?.ownerSessionId ?? 0) : 0,
    }))
    .sort((one, other) => one.key - other.key || one.owner - other.owner)
    .map(({ child }) => child);
}
