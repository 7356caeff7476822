/** Splits a comma-separated list, ignoring empty entries and whitespace around entries. */
export function splitList(list: string): string[] {
  return list.split(',').flatMap((item) => item.trim() || []);
}
