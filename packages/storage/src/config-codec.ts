import { decodeUtf8, encodeUtf8 } from '@grove/wire';
import type { ClusterConfig, Member } from '@grove/raft';
import { viewOf } from './bytes';

/**
 * Encoding of a cluster configuration, used in config blocks, snapshot metadata and `ProbeReply.initial_config`: version (1 byte), member
 * count (1), then for each member: id (1), flags (1; bit 0: voter), incarnation, peer address and client address. Each string is a length
 * (2, little-endian) followed by UTF-8.
 * Version 2 adds flags for observers (bit 1), joint configurations (bit 2: voter in the old configuration, bit 3: leaving) and members
 * being replaced (bit 4). It is written only if one of these flags is set.
 */
const CONFIG_VERSION = 1;
const CONFIG_VERSION_EXTENDED = 2;
const VOTER = 1;
const OBSERVER = 2;
const VOTER_BEFORE = 4;
const LEAVING = 8;
const REPLACED = 16;
const FLAGS = VOTER | OBSERVER | VOTER_BEFORE | LEAVING | REPLACED;

function flagsOf({ id, voter, observer, replaced }: Member, joint: ClusterConfig['joint']): number {
  return (
    (voter ? VOTER : 0) |
    (observer === true ? OBSERVER : 0) |
    (joint?.votersBefore.includes(id) === true ? VOTER_BEFORE : 0) |
    (joint?.leaving.includes(id) === true ? LEAVING : 0) |
    (replaced === true ? REPLACED : 0)
  );
}

export function encodeConfig(config: ClusterConfig): Uint8Array {
  const members = config.members.map((member) => ({
    id: member.id,
    flags: flagsOf(member, config.joint),
    texts: [member.incarnation, member.peerAddress, member.clientAddress].map(encodeUtf8),
  }));
  if (members.length > 0xff) throw new RangeError(`too many members in the cluster configuration: ${members.length} (the maximum is 255)`);
  let length = 2;
  for (const { texts } of members) {
    length += 2;
    for (const text of texts) {
      if (text.length > 0xffff)
        throw new RangeError(
          `a member's address or incarnation (data directory ID) is too long: ${text.length} bytes (the maximum is 65535)`,
        );
      length += 2 + text.length;
    }
  }
  const bytes = new Uint8Array(length);
  const view = viewOf(bytes);
  bytes[0] = members.some(({ flags }) => flags > VOTER) ? CONFIG_VERSION_EXTENDED : CONFIG_VERSION;
  bytes[1] = members.length;
  let offset = 2;
  for (const { id, flags, texts } of members) {
    bytes[offset] = id;
    bytes[offset + 1] = flags;
    offset += 2;
    for (const text of texts) {
      view.setUint16(offset, text.length, true);
      bytes.set(text, offset + 2);
      offset += 2 + text.length;
    }
  }
  return bytes;
}

/** Returns null if the bytes are not a valid configuration. */
export function decodeConfig(bytes: Uint8Array): ClusterConfig | null {
  const isExtended = bytes[0] === CONFIG_VERSION_EXTENDED;
  if (bytes.length < 2 || (bytes[0] !== CONFIG_VERSION && !isExtended)) return null;
  const view = viewOf(bytes);
  const members: Member[] = [];
  const votersBefore: number[] = [];
  const leaving: number[] = [];
  let offset = 2;
  for (let n = bytes[1] ?? 0; n > 0; n--) {
    if (offset + 2 > bytes.length) return null;
    const id = view.getUint8(offset);
    const flags = view.getUint8(offset + 1) & (isExtended ? 0xff : VOTER);
    if (flags > FLAGS) return null;
    offset += 2;
    const texts: string[] = [];
    for (let k = 0; k < 3; k++) {
      if (offset + 2 > bytes.length) return null;
      const end = offset + 2 + view.getUint16(offset, true);
      if (end > bytes.length) return null;
      const text = decodeUtf8(bytes.subarray(offset + 2, end));
      if (text === null) return null;
      texts.push(text);
      offset = end;
    }
    const [incarnation = '', peerAddress = '', clientAddress = ''] = texts;
    const observer = (flags & OBSERVER) === 0 ? {} : { observer: true };
    const replaced = (flags & REPLACED) === 0 ? {} : { replaced: true };
    members.push({ id, incarnation, voter: (flags & VOTER) !== 0, ...observer, ...replaced, peerAddress, clientAddress });
    if ((flags & VOTER_BEFORE) !== 0) votersBefore.push(id);
    if ((flags & LEAVING) !== 0) leaving.push(id);
  }
  if (offset !== bytes.length) return null;
  return votersBefore.length === 0 ? { members } : { members, joint: { votersBefore, leaving } };
}
