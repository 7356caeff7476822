import { Enum, Type, type Field } from 'protobufjs';

export type Message = Readonly<Record<string, unknown>>;

/** Fields whose zero value means that the replica does not report them. */
const omittedIfZero = new Set(['clusterId', 'clientName', 'identities', 'returnedZxid', 'settings']);
/** What an unspecified or unknown value of these enums stands for. A field of another enum is omitted instead. */
const fallbacks: Readonly<Record<string, string>> = { Role: 'candidate', Severity: 'problem' };

/** Converts a decoded message to the type that `@grove/wire` has for it, which is the form that `@grove/diagnosis` evaluates. */
export function toDomain(type: Type, message: Message): Message {
  const entries = type.fieldsArray.map((field) => [field.name, fieldValue(field, message[field.name])] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function fieldValue({ name, options, resolvedType }: Field, value: unknown): unknown {
  if (value === undefined || value === null) return options?.['proto3_optional'] === true ? null : undefined;
  if (omittedIfZero.has(name) && isZero(value)) return undefined;
  const convert = (each: unknown): unknown => {
    if (resolvedType instanceof Enum) return enumName(resolvedType, each as number);
    return resolvedType instanceof Type ? toDomain(resolvedType, each as Message) : each;
  };
  return Array.isArray(value) ? value.map(convert) : convert(value);
}

function isZero(value: unknown): boolean {
  return typeof value === 'object' && value !== null ? Object.keys(value).length === 0 : value === 0 || value === '';
}

/** Returns the name without the enum's prefix: ROLE_LEADER becomes `leader`. */
function enumName({ name, valuesById }: Enum, value: number): string | undefined {
  const prefixLength = valuesById[0]?.indexOf('UNSPECIFIED');
  return (value === 0 ? undefined : valuesById[value]?.slice(prefixLength).toLowerCase()) ?? fallbacks[name];
}
