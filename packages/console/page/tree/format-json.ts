/** Maximum indentation depth. Without a limit, the output for deeply nested JSON would be mostly spaces. */
const indentedMax = 30;

/**
 * Pretty-prints JSON, or returns null if the text is not a JSON object or array. Only whitespace changes. Unlike parsing and serializing,
 * this preserves long numbers and duplicate keys.
 */
export function formatJson(text: string): string | null {
  if (!/^\s*[[{]/.test(text) || !isJson(text)) return null;
  let depth = 0;
  let before = '';
  let result = '';
  // Tokens are strings, punctuation, and literals such as numbers.
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"|[[\]{},:]|[^\s[\]{},:"]+/g)) {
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

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
