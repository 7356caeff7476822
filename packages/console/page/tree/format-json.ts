/** Maximum indentation depth. Without a limit, the output for deeply nested JSON would be mostly spaces. */
const indentedMax = 30;

/** Matches a string, a punctuation mark, or a literal such as a number. */
export const jsonToken = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},:]|[^\s[\]{},:"]+/g;

/**
 * Pretty-prints JSON, or returns null if the text is not a JSON object or array. Only whitespace changes. Unlike parsing and serializing,
 * this preserves long numbers and duplicate keys.
 */
export function formatJson(text: string): string | null {
  if (!/^\s*[[{]/.test(text) || !isJson(text)) return null;
  let depth = 0;
  let before = '';
  let result = '';
  for (const [token] of text.matchAll(jsonToken)) {
    const isEnd = token === '}' || token === ']';
    const isFirst = before === '{' || before === '[';
    if (isEnd) depth -= 1;
    // An empty object or array stays on one line.
    if (isFirst !== isEnd || before === ',') result += `\n${'  '.repeat(Math.min(depth, indentedMax))}`;
    if (token === '{' || token === '[') depth += 1;
    result += token === ':' ? ': ' : token;
    before = token;
  }
  return result;
}

/** Like `formatJson`, but returns JSON that already has several lines unchanged, because its author chose that layout. */
export function formatOneLineJson(text: string): string | null {
  const formatted = formatJson(text);
  return formatted !== null && text.trim().includes('\n') ? text : formatted;
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
