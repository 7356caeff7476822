import { settings, type AllSettings, type SettingName, type SettingValues } from './settings';

/** The field name in `Option` if it belongs to `Section`. For example, `FieldIn<'client', 'client.workers'>` is `'workers'`. */
type FieldIn<Section, Option> = Option extends `${infer Head}.${infer Field}`
  ? Head extends Section
    ? Field
    : never
  : Section extends ''
    ? Extract<Option, string>
    : never;

/**
 * The fields that the rows in `settings.ts` declare for a section of the configuration. The section '' is the top level. A field is
 * documented by its row's help text.
 */
export type Options<Section extends string> = {
  readonly [Name in SettingName as FieldIn<Section, AllSettings[Name]['option']>]: SettingValues[Name];
};

/** Returns the values of a section's settings under their field names. */
export function optionsOf<Section extends string>(values: SettingValues, section: Section): Options<Section> {
  const fields = [...settings].flatMap(([flag, { option = '' }]) => {
    const [field, head = ''] = option.split('.').reverse();
    return field !== '' && head === section ? [[field, values[flag as SettingName]]] : [];
  });
  return Object.fromEntries(fields) as Options<Section>;
}
