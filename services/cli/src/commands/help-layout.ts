import { Help, type Command } from 'commander';

/** Formats help like Commander, but lists the subcommands before the options. */
export function formatHelp(command: Command, help: Help): string {
  const withoutOptions = Object.create(help, { visibleOptions: { value: () => [] } }) as Help;
  const width = help.padWidth(command, help);
  const defaultHeading = command.parent === null ? 'Global options:' : 'Options:';
  const groups = help.groupItems([...command.options], help.visibleOptions(command), (option) => option.helpGroupHeading ?? defaultHeading);
  const optionLines = [...groups].flatMap(([heading, options]) =>
    help.formatItemList(
      heading,
      options.map((option) => help.formatItem(help.optionTerm(option), width, help.optionDescription(option), help)),
      help,
    ),
  );
  return [Help.prototype.formatHelp.call(withoutOptions, command, withoutOptions), ...optionLines].join('\n');
}
