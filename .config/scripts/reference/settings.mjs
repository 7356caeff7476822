import { code, page, table } from './markdown.mjs';

const UNITS = [
  [2 ** 30, 'GiB'],
  [2 ** 20, 'MiB'],
  [2 ** 10, 'KiB'],
];

function defaultOf(name, { initial }) {
  if (initial === '') return 'none';
  const unit = name.endsWith('-bytes') && initial > 0 ? UNITS.find(([bytes]) => initial % bytes === 0) : undefined;
  return unit === undefined ? code(initial) : `${code(initial)} (${initial / unit[0]} ${unit[1]})`;
}

function valuesOf(setting) {
  if (setting.kind === 'switch') return 'no value';
  if (setting.kind === 'text') return setting.choices?.map(code).join(', ') ?? setting.placeholder;
  return setting.max === Number.MAX_SAFE_INTEGER ? `${setting.min} or more` : `${setting.min} to ${setting.max}`;
}

export function settingsPage(load) {
  const { settingGroups, environmentName } = load('@grove/replica/internal/configuration/settings');
  const row = ([name, setting]) => [
    `${code(`--${name}`)} ${code(environmentName(name))}`,
    defaultOf(name, setting),
    valuesOf(setting),
    setting.help,
  ];
  return page(
    'Settings',
    'These are the settings of `grove-replica`. Each setting can be given as a flag or as an environment variable; the flag takes precedence. ' +
      'For a Boolean flag, set the variable to `true`, `yes`, `on` or `1`, or to `false`, `no`, `off` or `0`, in any case. Numbers are integers, in the unit at the end of the name (`-ms`, `-bytes`, `-entries`).',
    Object.entries(settingGroups).map(
      ([title, settings]) => `## ${title}\n\n${table(['Setting', 'Default', 'Values', 'Description'], Object.entries(settings).map(row))}`,
    ),
  );
}
