import { usageError } from '../errors/cli-error';

/**
 * Validates the fields of a `grove multi` operation. A field that the operation does not use is rejected if ignoring the field could
 * produce a result that the user does not expect.
 */

const FLAGS = ['sequential', 'ephemeral', 'container', 'parents', 'subtree'];
const COMMON_FIELDS = ['op', 'path', 'encoding'];
const FIELDS = new Map<unknown, readonly string[]>([
  ['create', ['data', 'sequential', 'ephemeral', 'container', 'parents', 'ttlMs', 'acl']],
  ['set', ['data', 'version']],
  ['delete', ['version', 'subtree']],
  ['check', ['version']],
  ['checkNotExists', []],
  ['get', []],
  ['ls', []],
  ['exists', []],
]);
const KNOWN_FIELDS = new Set([...FIELDS.values()].flat());
const VERSION_MAX = 2 ** 31 - 1;

/**
 * Throws a usage error if an operation has an invalid field. `number` is the operation's position, for error messages. An unknown "op"
 * value is not reported here, but by the caller.
 */
export function checkFields(part: Readonly<Record<string, unknown>>, number: number): void {
  const own = FIELDS.get(part['op']);
  if (own === undefined) return;
  const allowed = [...COMMON_FIELDS, ...own];
  for (const [name, value] of Object.entries(part)) {
    if (!allowed.includes(name) && !isCommentKey(name) && !hasNoEffect(part['op'], name, value)) {
      throw usageError(
        `operation ${number}: unexpected field ${JSON.stringify(name)}; this type of operation accepts ${allowed.join(', ')} and comment`,
      );
    }
    if (FLAGS.includes(name) && value !== null && typeof value !== 'boolean')
      throw usageError(`operation ${number}: "${name}" must be true or false`);
  }
  const version = part['version'] ?? -1;
  if (typeof version !== 'number' || !Number.isInteger(version) || version < -1 || version > VERSION_MAX) {
    throw usageError(`operation ${number}: "version" must be an integer from 0 to ${VERSION_MAX}, or -1 for any version`);
  }
  const problem = dataProblem(typeof part['data'] === 'string' ? part['data'] : '', part['encoding'] ?? 'utf8');
  if (problem !== null) throw usageError(`operation ${number}: ${problem}`);
}

/**
 * Returns true if a field's value has no effect. Such fields are accepted because a generated file often includes every possible field in
 * each operation, with the unused fields set to zero values.
 */
function hasNoEffect(op: unknown, name: string, value: unknown): boolean {
  if (!KNOWN_FIELDS.has(name)) return false;
  if (value === null || value === false || value === '') return true;
  if (name === 'version') return value === -1 || (value === 0 && op === 'create');
  return name === 'ttlMs' && value === 0;
}

function dataProblem(data: string, encoding: unknown): string | null {
  if (encoding === 'base64') {
    const digits = data.replace(/[\r\n]/g, '').replace(/={1,2}$/, '');
    return /[^\w+/-]/.test(digits) || digits.length % 4 === 1 ? '"data" is not valid base64' : null;
  }
  if (typeof encoding !== 'string' || !/^(utf-?8|text|)$/i.test(encoding)) return '"encoding" must be utf8 or base64';
  return data.isWellFormed() ? null : '"data" has an unpaired surrogate, which UTF-8 cannot encode; use "encoding": "base64"';
}

/** Returns true if the key is conventionally used for comments in JSON, which has no comment syntax. */
function isCommentKey(key: string): boolean {
  return /^(?:\/\/|#|x-|[_$]*(?:comment|note|description|doc|reason|why|label|title|name|id|tag|meta|metadata)s?\d*$|_+$)/i.test(key);
}
