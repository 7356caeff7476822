/** Computes the strategic merge patch that turns one Kubernetes object into another. Supports additions and changes, but no removals. */
import { isDeepStrictEqual } from 'node:util';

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
 * @param {readonly unknown[]} before
 * @param {readonly unknown[]} after
 * @returns {unknown[]}
 */
function listPatch(before, after) {
  const patches = [];
  let matched = 0;
  for (const item of after) {
    const key = isRecord(item) ? mergeKeys.find((each) => each in item) : undefined;
    if (key === undefined) throw new Error(`cannot merge a list item without a key: ${JSON.stringify(item)}`);
    const previous = before.find((each) => isRecord(each) && each[key] === item[key]);
    if (previous !== undefined) matched += 1;
    const patch = patchBetween(previous, item);
    if (patch !== undefined) patches.push({ [key]: item[key], ...patch });
  }
  if (matched < before.length) throw new Error(`cannot remove a list item from ${JSON.stringify(before)}`);
  return patches;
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
  const removed = Object.keys(before).find((field) => !(field in after));
  if (removed !== undefined) throw new Error(`cannot remove the field ${removed}`);
  const fields = Object.entries(after).map(([field, value]) => [field, patchBetween(before[field], value)]);
  return Object.fromEntries(fields.filter(([, patch]) => patch !== undefined));
}
