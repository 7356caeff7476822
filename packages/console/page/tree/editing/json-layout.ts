import { diffArrays } from 'diff';
import { jsonToken } from '../format-json';

/** Above this number of added and removed tokens, the edit counts as a rewrite, and irregular spacing is not carried over. */
const editedTokensMax = 1_000;

interface Tokens {
  readonly texts: string[];
  /** The whitespace before each token. */
  readonly gaps: readonly string[];
  readonly trailing: string;
}

/**
 * Returns the tokens of `edited` with the whitespace of `original`, which is JSON on one line. Tokens that the edit left next to each other
 * keep their whitespace, and new tokens follow the style of the original. Both texts must be valid JSON.
 */
export function withLayoutOf(original: string, edited: string): string {
  const before = tokensOf(original);
  const after = tokensOf(edited).texts;
  const style = new Map<string, string>();
  let isUniform = true;
  for (const [index, gap] of before.gaps.entries()) {
    const context = contextOf(before.texts, index);
    if (!style.has(context)) style.set(context, gap);
    isUniform &&= style.get(context) === gap;
  }
  const gaps = after.map((_, index) => {
    const context = contextOf(after, index);
    return style.get(context) ?? (context === ',' ? style.get(':') : context === ':' ? style.get(',') : '') ?? '';
  });
  let [from, to] = [0, 0];
  const changes = isUniform ? [] : (diffArrays(before.texts, after, { maxEditLength: editedTokensMax }) ?? []);
  for (const { added, removed, count } of changes) {
    if (!added && !removed) for (let at = 1; at < count; at += 1) gaps[to + at] = before.gaps[from + at] ?? '';
    if (!added) from += count;
    if (!removed) to += count;
  }
  return after.map((text, index) => (gaps[index] ?? '') + text).join('') + before.trailing;
}

function tokensOf(json: string): Tokens {
  const texts: string[] = [];
  const gaps: string[] = [];
  let end = 0;
  for (const { 0: text, index } of json.matchAll(jsonToken)) {
    texts.push(text);
    gaps.push(json.slice(end, index));
    end = index + text.length;
  }
  return { texts, gaps, trailing: json.slice(end) };
}

/** Classifies the position before a token by the punctuation around it. */
function contextOf(texts: readonly string[], index: number): string {
  const punctuation = (text = '^'): string => ('^[]{},:'.includes(text) ? text : '');
  const [before, after] = [punctuation(texts[index - 1]), punctuation(texts[index])];
  if (before === '^' || before === ',' || before === ':') return before;
  if (before === '[' || before === '{') return after === ']' || after === '}' ? 'empty' : before;
  return `before ${after}`;
}
