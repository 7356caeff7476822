import { readExamples } from '../docs/examples';

/** Returns the commands of the `index`th code block under a heading of a page in docs/operations. */
export function manual(page: string, heading: string, index = 0): string {
  const example = readExamples(`docs/operations/${page}.md`).filter((each) => each.heading === heading)[index];
  if (example === undefined) throw new Error(`${page}.md has no code block ${index} under "${heading}"`);
  return example.code;
}
