import { quoted, readLine } from './words';

const wordsOf = (line: string): readonly string[] => readLine(line).words;

test.each([
  ['  create /app   hello ', ['create', '/app', 'hello']],
  [`set /a 'two words' "it's"`, ['set', '/a', 'two words', "it's"]],
  [`set /a ''`, ['set', '/a', '']],
  [String.raw`set /with\ space a\"b '\n'`, ['set', '/with space', 'a"b', String.raw`\n`]],
  ['set /a {"b":1}', ['set', '/a', '{"b":1}']],
  ['set /a ["1"] -v 0', ['set', '/a', '["1"]', '-v', '0']],
  [String.raw`set /a { "b": [1, "it's } # \"x\"\n"] } -v 0`, ['set', '/a', String.raw`{ "b": [1, "it's } # \"x\"\n"] }`, '-v', '0']],
  [`set /a {'b':1} {"b":1,}`, ['set', '/a', `{'b':1}`, '{"b":1,}']],
  [String.raw`{\"b\":1} {'"b"':1} '{"b": 1}' "{\"b\":1}"`, ['{"b":1}', '{"b":1}', '{"b": 1}', '{"b":1}']],
  [`{"b":"c" --x={"b":"\\n"} --x='{"b":1}' a[1]"b c"`, ['{"b":"c"', String.raw`--x={"b":"\n"}`, '--x={"b":1}', 'a[1]b c']],
  ['lock /l -- [ "a" ]', ['lock', '/l', '--', '[', 'a', ']']],
  [String.raw`"C:\temp\new" "\$\\"`, [String.raw`C:\temp\new`, '$\\']],
  ['a\u00a0b\u3000c\u2003d\te', ['a\u00a0b\u3000c\u2003d', 'e']],
  [String.raw`CORP\bob C:\temp\new ^\(a\.b\)\$ \#c`, String.raw`CORP\bob C:\temp\new ^\(a\.b\)\$ #c`.split(' ')],
  ['', []],
])('splits %s', (line, words) => {
  expect(wordsOf(line)).toEqual(words);
});

test('reports an unterminated quote, and two backslashes outside quotes', () => {
  expect(readLine(`set /a 'b`).quote).toBe("'");
  const lines = [String.raw`\\host`, String.raw`'\\host'`, String.raw`"\\host"`, String.raw`{"a":"\\"}`];
  expect(lines.map((line) => readLine(line).hasDoubleBackslash)).toEqual([true, false, false, false]);
});

test('a quoted completion parses back as one word', () => {
  for (const word of ['/a b', `/it's`, String.raw`/back\slash`, '/ä', '/(a)$', '#a']) {
    for (const dialect of ['grove', 'posix'] as const) expect(readLine(quoted(word, null, dialect), dialect).words).toEqual([word]);
    expect(readLine(quoted(word)).hasDoubleBackslash).toBe(false);
  }
  expect(wordsOf(`'${quoted("/it's", "'")}'`)).toEqual(["/it's"]);
  expect(wordsOf(`"${quoted('/a"b$', '"')}"`)).toEqual(['/a"b$']);
});

test.each([
  ['a \\', true],
  ['"a\\', true],
  ["'a\\", false],
  ['a\\\\', false],
])('detects whether the line %s continues on the next line (expected: %s)', (line, isContinued) => {
  expect(readLine(line).isContinued).toBe(isContinued);
});
