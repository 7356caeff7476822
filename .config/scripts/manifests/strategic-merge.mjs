// @ts-check
/** Computes the strategic merge patch that turns one Kubernetes object into another. */
import { isDeepStrictEqual } from 'node:util';

/** @typedef {Record<string, unknown>} Item */

/** The fields that identify a list item, in order of precedence. */
const mergeKeys = ['mountPath', 'containerPort', 'port', 'name'];

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
function isRecord(value) {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * @param {readonly Item[]} before
 * @param {readonly Item[]} after
 * @returns {unknown[]}
 */
function listPatch(before, after) {
  const key = mergeKeys.find((each) => [...before, ...after].every((item) => isRecord(item) && each in item));
  if (key === undefined) throw new Error(`cannot merge a list without a key: ${JSON.stringify(after)}`);
  /** @type {(list: readonly Item[], item: Item) => Item | undefined} */
  const counterpart = (list, item) => list.find((each) => each[key] === item[key]);
  const changed = after.flatMap((item) => {
    const patch = patchBetween(counterpart(before, item), item);
    return patch === undefined ? [] : [{ [key]: item[key], ...patch }];
  });
  const removed = before.filter((item) => counterpart(after, item) === undefined);
  return [...changed, ...removed.map((item) => ({ [key]: item[key], $patch: 'delete' }))];
}

/**
 * @param {unknown} before
 * @param {unknown} after
 * @returns {unknown} The patch, or undefined if the values are equal.
 */
export function patchBetween(before, after) {
  if (isDeepStrictEqual(before, after)) return undefined;
  if (Array.isArray(before) && Array.isArray(after)) return listPatch(before, after);
  if (!isRecord(before) || !isRecord(after)) return after;
  const fields = Object.keys({ ...after, ...before }).map((field) => [field, patchBetween(before[field], after[field] ?? null)]);
  return Object.fromEntries(fields.filter(([, patch]) => patch !== undefined));
}
