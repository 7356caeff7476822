import { NodeKindNumber } from '@grove/wire';
import { oneOf, optionTypes, type OptionType } from './argument-checks';

const { list, int32, number } = optionTypes;
const fieldOf = (value: unknown, name: string): unknown => (Object(value) as Readonly<Record<string, unknown>>)[name];

const path: OptionType = { expected: 'a string', accepts: (value) => typeof value === 'string' };
const version: OptionType = { expected: 'a version, or null for any version', accepts: (value) => value === null || int32.accepts(value) };
const acl: OptionType = {
  expected: 'an array of ACL entries, such as openAcl',
  accepts: (value) => Array.isArray(value) && value.every((entry) => int32.accepts(fieldOf(entry, 'rights'))),
};
const quota: OptionType = {
  expected: 'an object with countHard, countSoft, bytesHard and bytesSoft (-1 for no limit)',
  accepts: (value) => ['countHard', 'countSoft', 'bytesHard', 'bytesSoft'].every((limit) => number.accepts(fieldOf(value, limit))),
};
const optional = (type: OptionType): OptionType => ({ ...type, accepts: (value) => value === undefined || type.accepts(value) });

const fieldsOfWrite: Readonly<Record<string, Readonly<Record<string, OptionType>> | undefined>> = {
  create: { path, kind: oneOf(...Object.keys(NodeKindNumber)), acl: optional(acl), ttlMs: optional(number) },
  delete: { path, version },
  setData: { path, version },
  put: { path, acl: optional(acl) },
  multi: { parts: list },
  setAcl: { path, acl, version },
  setQuota: { path, quota },
  removeQuota: { path },
};

/**
 * Returns the result of `encode`. If that fails because of a field of the operation, throws a TypeError that names the field. Nothing is
 * checked beforehand, because the encoder accepts more than the declared types, and programs rely on that.
 */
export function namingBadField<T>(operation: unknown, encode: () => T): T {
  try {
    return encode();
  } catch (cause) {
    // `dataOf` has already named the data.
    if (cause instanceof TypeError && cause.message.startsWith('the data of')) throw cause;
    const fields = fieldsOfWrite[String(fieldOf(operation, 'type'))] ?? { type: oneOf(...Object.keys(fieldsOfWrite)) };
    const bad = Object.entries(fields).find(([name, type]) => !type.accepts(fieldOf(operation, name)));
    throw bad === undefined ? cause : new TypeError(`the operation's ${bad[0]} must be ${bad[1].expected}`);
  }
}
