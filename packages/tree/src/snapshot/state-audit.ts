import { PathScan } from '../memory/path-scan';
import { compareCreation } from '../memory/sibling-order';
import { readUtf8 } from '../memory/utf8';
import { Field, HASHED_START, NumberField, RowKind, STRIDE } from '../memory/znode-columns';
import { DigestSum, digestText, ItemHasher, ItemSeed } from '../state/digest';
import { hashResponse } from '../state/stored-responses';
import { ROOT_ROW, type TreeState } from '../state/tree-state';

/**
 * Recomputes the state checksum (digest) from the stored bytes and fields, and verifies every link and counter. Throws an Error that names
 * the inconsistent znode. This function is slow and is intended for tests.
 */
export function recomputeDigest(state: TreeState): string {
  const sum = new DigestSum();
  const hasher = new ItemHasher();
  const znodes = auditZnodes(state, sum, hasher);
  if (znodes !== state.store.znodeCount) {
    throw new Error(`found ${znodes} znodes, but the stored count is ${state.store.znodeCount}`);
  }
  auditSessions(state, sum, hasher);
  state.requestIds.auditInto(sum, hasher);
  state.largeResponses.auditInto(sum, hasher);
  hasher.begin(ItemSeed.globals);
  hasher.number(state.featureLevel);
  hasher.number(state.timeMs);
  state.store.reapable.clockOffsets.hashInto(hasher);
  state.origins.hashInto(hasher);
  state.hashClusterIdInto(hasher);
  state.imports.hashInto(hasher);
  state.hashZxidsInto(hasher);
  hasher.finish();
  return digestText(sum.low + hasher.low, sum.high + hasher.high);
}

function auditZnodes(state: TreeState, sum: DigestSum, hasher: ItemHasher): number {
  const { columns, arena, index, acls } = state.store;
  const users = new Map<number, number>();
  state.history.forEachAcl((acl) => users.set(acl, (users.get(acl) ?? 0) + 1));
  const scan = new PathScan();
  const record = new Int32Array(STRIDE);
  const rows: number[] = [];
  for (let row = ROOT_ROW; row < columns.rowLimit; row += 1) {
    if (columns.get(row, Field.kind) === RowKind.free) {
      continue;
    }
    rows.push(row);
    const base = columns.base(row);
    record.set(columns.words(row).subarray(base, base + STRIDE));
    const pathRef = (record[Field.pathRef] ?? 0) >>> 0;
    const start = arena.offsetOf(pathRef);
    const bytes = arena.bytesOf(pathRef);
    const end = start + (record[Field.pathLength] ?? 0);
    const path = readUtf8(bytes, start, end);
    const valid = scan.scan(bytes, start, end, false);
    const parent = scan.parentEnd === start ? ROOT_ROW : index.find(bytes, start, scan.parentEnd, scan.parentHash);
    if (!valid || index.find(bytes, start, end, scan.hash) !== row || (row !== ROOT_ROW && parent !== record[Field.parent])) {
      throw new Error(`the path index is inconsistent at ${path}`);
    }
    let children = 0;
    let descendants = 0;
    let dataBelow = 0;
    let previous = 0;
    for (let child = columns.get(row, Field.firstChild); child !== 0; child = columns.get(child, Field.nextSibling)) {
      if (columns.get(child, Field.parent) !== row || columns.get(child, Field.previousSibling) !== previous) {
        throw new Error(`the child list of ${path} is inconsistent`);
      }
      if (previous !== 0 && compareCreation(columns, child, previous) >= 0) {
        throw new Error(`the children of ${path} are not ordered newest first`);
      }
      previous = child;
      children += 1;
      descendants += 1 + columns.get(child, Field.descendants);
      dataBelow += columns.get(child, Field.dataLength) + columns.getNumber(child, NumberField.dataBelow);
    }
    if (descendants !== record[Field.descendants]) {
      throw new Error(`found ${descendants} descendants of ${path}, but the stored count is ${record[Field.descendants]}`);
    }
    if (dataBelow !== columns.getNumber(row, NumberField.dataBelow)) {
      throw new Error(
        `found ${dataBelow} bytes of data below ${path}, but the stored count is ${columns.getNumber(row, NumberField.dataBelow)}`,
      );
    }
    record[Field.pathHash] = scan.hash;
    record[Field.pathHashSecond] = scan.hashSecond;
    record[Field.childCount] = children;
    state.store.computeDataHash(row, hasher);
    record[Field.dataLow] = hasher.low;
    record[Field.dataHigh] = hasher.high;
    hasher.begin(ItemSeed.znode);
    hasher.words(record, HASHED_START, STRIDE);
    const acl = record[Field.acl] ?? 0;
    if (acl !== 0) {
      if (!acls.has(acl)) {
        throw new Error(`ACL ${acl} of ${path} does not exist`);
      }
      users.set(acl, (users.get(acl) ?? 0) + 1);
      hasher.word(acls.recomputeHash(acl));
    }
    hasher.finish();
    record[Field.itemLow] = hasher.low;
    record[Field.itemHigh] = hasher.high;
    if (record.some((word, field) => word !== columns.get(row, field))) {
      throw new Error(`the cached hashes or the child count of ${path} are inconsistent`);
    }
    sum.add(hasher.low, hasher.high);
  }
  for (let acl = 1; acl < acls.limit; acl += 1) {
    if (acls.refCount(acl) !== (users.get(acl) ?? 0)) {
      throw new Error(`found ${users.get(acl) ?? 0} references to ACL ${acl}, but the stored count is ${acls.refCount(acl)}`);
    }
  }
  state.quotas.audit(rows);
  return rows.length;
}

function auditSessions(state: TreeState, sum: DigestSum, hasher: ItemHasher): void {
  const { columns } = state.store;
  for (const session of state.sessions.values()) {
    if (!session.areCredentialsIntact(hasher)) {
      throw new Error(`the credentials of session ${session.id} do not match their hashes`);
    }
    session.hashInto(hasher);
    sum.add(hasher.low, hasher.high);
    const { answers } = session;
    for (let i = 0; i < answers.count; i += 1) {
      const sequence = answers.firstSequence + i;
      answers.find(sequence);
      const words = new Int32Array((answers.foundBytes.length + 3) >>> 2);
      new Uint8Array(words.buffer).set(answers.foundBytes);
      hashResponse(hasher, session.id, sequence, answers.foundCode, words, answers.foundBytes.length);
      sum.add(hasher.low, hasher.high);
    }
    let count = 0;
    let before = -1;
    for (let row = session.firstEphemeral; row !== 0; row = columns.get(row, Field.nextEphemeral)) {
      const czxid = columns.getNumber(row, NumberField.czxid);
      if (columns.getNumber(row, NumberField.owner) !== session.id || czxid < before) {
        throw new Error(`the ephemeral znode list of session ${session.id} is inconsistent`);
      }
      before = czxid;
      count += 1;
    }
    if (count !== session.ephemeralCount) {
      throw new Error(`found ${count} ephemeral znodes of session ${session.id}, but the stored count is ${session.ephemeralCount}`);
    }
  }
}
