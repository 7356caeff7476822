import { describeProgram } from './program';
import { withoutComment } from './commands/shell/comments';

const program = describeProgram();

test.each([
  ['#!/usr/bin/env grove', ''],
  ["  # it's not continued \\", '  '],
  ['put /a b # note #2', 'put /a b '],
  ['exit #done', 'exit '],
  ['set /s # note', null],
  ['put /s issue #12', null],
  ['create /r #the parent', null],
  ['create /r #the parent # note', null],
  ['put /a #fff # white', 'put /a #fff '],
  ["create /a # it's empty", null],
  ['rm -r /a # old config', null],
  ['rm -r /a #old config', null],
  ['ls # all', null],
  ['lock /l -- job # nightly', null],
])('%j without its comment is %j', (line, code) => {
  expect(withoutComment(program, line)).toBe(code);
});

test.each([
  'put /color #fff',
  'put /a #',
  'ls #channel',
  'rm #channel',
  'rm /a #channel',
  'set /a # -v 3',
  'put /a#b "c # d"',
  String.raw`rm \#a '#b' ""#c`,
  'put /a --file #b',
  'lock /l -- notify #ops now',
  'import #dir /a',
])('%j has no comment', (line) => {
  expect(withoutComment(program, line)).toBe(line);
});
