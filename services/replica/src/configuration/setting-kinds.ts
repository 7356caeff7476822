/** The kinds of rows in the table of settings. A setting is given as `--name VALUE` or as the environment variable `GROVE_NAME`. */
import { defaultEngineOptions } from '@grove/engine';

interface Row<Value, Option> {
  /**
   * The field of the configuration that receives the value, as `SECTION.FIELD`, or as `FIELD` at the top level. The field's type follows
   * from the row (see `setting-options.ts`). Absent if the value must be parsed or combined with other settings first.
   */
  readonly option?: Option;
  readonly initial: Value;
  readonly help: string;
}

/** An integer. The unit is the suffix of the name: `-ms`, `-bytes` or `-entries`. */
export interface NumberSetting<Option> extends Row<number, Option> {
  readonly kind: 'number';
  readonly min: number;
  readonly max: number;
}

export interface TextSetting<Option, Value = string> extends Row<Value, Option> {
  readonly kind: 'text';
  readonly placeholder: string;
  readonly choices?: readonly Value[];
}

/** A flag without a value. Its environment variable is a Boolean, such as `true` or `false`. */
export interface SwitchSetting<Option> extends Row<boolean, Option> {
  readonly kind: 'switch';
}

export type Setting = NumberSetting<string> | TextSetting<string> | SwitchSetting<string>;

type EngineDefaults = typeof defaultEngineOptions;
type EngineNumber = { [Name in keyof EngineDefaults]-?: EngineDefaults[Name] extends number ? Name : never }[keyof EngineDefaults];

// In the return types, `NoInfer` keeps `Option` at `never` for a row without an option. The table's type would widen it to `string`.
export function number<Option extends string = never>(
  row: { option?: Option; initial: number; min: number; max: number },
  help: string,
): NumberSetting<NoInfer<Option>> {
  return { kind: 'number', ...row, help };
}

/** Declares a setting for a field of `EngineOptions`, with the engine's default. */
export function engineNumber<Name extends EngineNumber>(
  { option, min, max }: { option: Name; min: number; max: number },
  help: string,
): NumberSetting<`engine.${Name}`> {
  return { kind: 'number', option: `engine.${option}`, initial: defaultEngineOptions[option], min, max, help };
}

/** Declares a text setting. It is unset ('') by default, unless the row has `initial`. */
export function text<Option extends string = never>(
  row: { option?: Option; initial?: string; placeholder: string },
  help: string,
): TextSetting<NoInfer<Option>> {
  return { kind: 'text', initial: '', ...row, help };
}

export function choice<Option extends string, Value extends string>(
  row: { option: Option; initial: NoInfer<Value>; placeholder: string; choices: readonly Value[] },
  help: string,
): TextSetting<NoInfer<Option>, NoInfer<Value>> {
  return { kind: 'text', ...row, help };
}

export function file(help: string): TextSetting<never> {
  return text({ placeholder: 'FILE' }, help);
}

export function toggle<Option extends string = never>(row: { option?: Option }, help: string): SwitchSetting<NoInfer<Option>> {
  return { kind: 'switch', initial: false, ...row, help };
}
