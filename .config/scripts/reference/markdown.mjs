/** Markdown building blocks for the generated pages. */

export function page(title, introduction, sections) {
  return `${[`# ${title}`, '<!-- Generated from the source by `npm run fix`. Do not edit. -->', introduction, ...sections].join('\n\n')}\n`;
}

/** Escapes angle brackets outside code spans, which Markdown would treat as HTML. */
export function prose(text) {
  return text.replace(/`[^`]*`|</g, (match) => (match === '<' ? '&lt;' : match));
}

export function table(header, rows) {
  const line = (cells) =>
    `| ${cells
      .map((cell) =>
        prose(cell)
          .replaceAll('|', '\\|')
          .replace(/\s*\n\s*/g, ' '),
      )
      .join(' | ')} |`;
  return [line(header), line(header.map(() => '---')), ...rows.map(line)].join('\n');
}

export function code(text) {
  return `\`${text}\``;
}

export function codeBlock(language, text) {
  return `\`\`\`${language}\n${text.trim()}\n\`\`\``;
}
