import { gzip } from '../bytes';
import { displayOf } from '../data-display';
import { bytesOf, draftOf, isUnedited, type Draft } from './draft';
import { detectSyntax, type Syntax } from './syntax';
import { findProblem } from './syntax-check';

const utf8 = (text: string) => new TextEncoder().encode(text);
const saved = async (draft: Draft): Promise<string> =>
  new TextDecoder('utf-8', { ignoreBOM: true }).decode((await bytesOf(draft)) ?? undefined);

test.each([
  '{"n":12345678901234567890,"n":1.0e0,"a":[1,{}]}',
  '{"a": 1, "b": [1, 2]}\n',
  ' { "a": 1,"b" :  [ 1,1, 1 ], "c":{ } }\r\n',
  '\ufeff{"a":1}',
  '{\n    "a": [1, 2]\n}\n',
])('JSON %j is edited as displayed, and an edit changes only its own bytes', async (json) => {
  const draft = await draftOf(utf8(json));
  expect(draft.text).toBe(displayOf(utf8(json)).text);
  expect([isUnedited(draft), await saved(draft)]).toEqual([true, json]);
  const edited = { ...draft, text: draft.text.replace('"a"', '"x y"') };
  expect([isUnedited(edited), await saved(edited)]).toEqual([false, json.replace('"a"', '"x y"')]);
});

test.each([
  ['{"a":1}', '{"a":1,"b":[2,3]}'],
  ['{"a": 1}', '{"a": 1, "b": [2, 3]}'],
  ['{ "a": 1 }', '{ "a": 1, "b": [2, 3] }'],
])('new members of %s follow its spacing', async (json, expected) => {
  expect(await saved({ ...(await draftOf(utf8(json))), text: '{"a": 1,\n"b": [2,\n3]}' })).toBe(expected);
});

test('JSON is saved as shown on request, or if it is invalid', async () => {
  const draft = await draftOf(utf8('{"a":1}'));
  expect(await saved({ ...draft, savesOneLine: false })).toBe('{\n  "a": 1\n}');
  expect(await saved({ ...draft, text: '{\n  "a b' })).toBe('{\n  "a b');
});

test('gzip data and respaced hex count as unedited', async () => {
  expect(isUnedited(await draftOf(await gzip(utf8('{"a":1}'))))).toBe(true);
  expect(isUnedited({ ...(await draftOf(Uint8Array.of(0, 255))), text: '00FF' })).toBe(true);
});

test.each([
  ['a', '{"a":', 'json'],
  ['a', '[section]\na=1', 'properties'],
  ['a', '# note\nserver.1=host:2888', 'properties'],
  ['a', '# note\nkey:\n  - 1', 'yaml'],
  ['a', '<?xml version="1.0"?>', 'xml'],
  ['a.yml', '{}', 'yaml'],
  ['a', 'host:2181', 'text'],
  ['a', '{{ template }}', 'text'],
])('detects the syntax of %s with %j as %s', (name, text, syntax) => {
  expect(detectSyntax(name, text)).toBe(syntax);
});

test.each<[Syntax, string, string | null]>([
  ['json', '{\n  "a": 1,\n}', '3:1'],
  ['json', '{\n  "a": nope\n}', '2:8'],
  ['json', '[1,\n', '1:4'],
  ['json', '', null],
  ['yaml', 'a: 1\na: 2', '2:1'],
  ['yaml', 'a: 1\n---\nb: !custom 2', null],
  ['xml', '<a>\n  <b></c>\n</a>', '2:6'],
  ['xml', '<?xml version="1.0"?>\n<!DOCTYPE a>\n<a b="&amp;"><![CDATA[<]]><c/></a>', null],
  ['properties', '# C:\\users\na=\\\\user\nb=C:\\users', '3:5'],
  ['hex', '00 ff\n0g', '2:2'],
  ['hex', '00 f 00', '1:4'],
])('checks %s %j and reports %s', (syntax, text, position) => {
  const problem = findProblem(syntax, text);
  expect(problem === null ? null : `${problem.line}:${problem.column}`).toBe(position);
});
