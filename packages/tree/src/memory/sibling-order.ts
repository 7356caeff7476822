import { Field, NumberField, type ZnodeColumns } from './znode-columns';

// Cache the function in a local constant, because global lookups are slow in Jest's sandbox.
const { floor } = Math;

/**
 * Sibling znodes are ordered newest first, by czxid and then by creation order within that zxid. The order affects stored responses, page
 * tokens, and the sequence of changes that a subtree deletion produces. It must therefore be the same on every replica, whether the
 * replica's state came from the log or from a snapshot.
 */

/**
 * Compares two znodes by creation order. Returns a negative number if the znode in `row` was created before the znode in `other`. Never
 * returns 0 for two different znodes.
 */
export function compareCreation(columns: ZnodeColumns, row: number, other: number): number {
  return (
    columns.getNumber(row, NumberField.czxid) - columns.getNumber(other, NumberField.czxid) ||
    columns.get(row, Field.createOrdinal) - columns.get(other, Field.createOrdinal)
  );
}

/** Sorts the linked list of the children of `parent`, newest first. */
export function sortSiblings(columns: ZnodeColumns, parent: number): void {
  const rows: number[] = [];
  for (let child = columns.get(parent, Field.firstChild); child !== 0; child = columns.get(child, Field.nextSibling)) {
    rows.push(child);
  }
  let next = 0;
  for (const row of oldestFirst(columns, rows)) {
    columns.set(row, Field.nextSibling, next);
    if (next !== 0) {
      columns.set(next, Field.previousSibling, row);
    }
    next = row;
  }
  columns.set(parent, Field.firstChild, next);
  if (next !== 0) {
    columns.set(next, Field.previousSibling, 0);
  }
}

/**
 * Sorts rows by creation order. A parent can have a million children, and sorting with a comparator is several times slower than sorting
 * numbers. So, if possible, each row's czxid and array position are packed into one number and those numbers are sorted. A comparator is
 * then needed only for rows with the same czxid (created by one multi).
 */
function oldestFirst(columns: ZnodeColumns, rows: number[]): number[] {
  const count = rows.length;
  const keys = new Float64Array(count);
  let low = Infinity;
  let high = 0;
  for (let i = 0; i < count; i += 1) {
    const czxid = columns.getNumber(rows[i] ?? 0, NumberField.czxid);
    keys[i] = czxid;
    low = czxid < low ? czxid : low;
    high = czxid > high ? czxid : high;
  }
  if ((high - low + 1) * count > Number.MAX_SAFE_INTEGER) {
    return rows.sort((a, b) => compareCreation(columns, a, b));
  }
  for (let i = 0; i < count; i += 1) {
    keys[i] = ((keys[i] ?? 0) - low) * count + i;
  }
  keys.sort();
  const sorted: number[] = [];
  let runStart = 0;
  let runCzxid = -1;
  for (let i = 0; i < count; i += 1) {
    const key = keys[i] ?? 0;
    const czxid = floor(key / count);
    if (czxid !== runCzxid) {
      sortRun(columns, sorted, runStart);
      runStart = i;
      runCzxid = czxid;
    }
    sorted.push(rows[key - czxid * count] ?? 0);
  }
  sortRun(columns, sorted, runStart);
  return sorted;
}

/** Sorts the elements of `rows` from position `start` onwards by znode creation order, in place. */
function sortRun(columns: ZnodeColumns, rows: number[], start: number): void {
  if (rows.length - start > 1) {
    rows
      .splice(start)
      .sort((a, b) => compareCreation(columns, a, b))
      .forEach((row) => rows.push(row));
  }
}
