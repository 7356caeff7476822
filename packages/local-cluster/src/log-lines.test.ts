import { PassThrough } from 'node:stream';
import { eachLine, formatLogLine } from './log-lines';

test.each([
  ['{"level":"info","time":"2026-01-02T03:04:05.678Z","replica":2,"message":"ready"}', /^\d\d:\d\d:05\.678 2 {2}ready$/],
  ['{"level":"warn","message":"slow","ms":7,"who":"a","error":{"message":"disk"}}', /^ {12} 2 {2}warn slow ms=7 who=a \(disk\)$/],
  ['no JSON at all', /^ {12} 2 {2}no JSON at all$/],
  ['"a word"', /^ {12} 2 {2}"a word"$/],
])('formats %s as one short line', (line, short) => {
  expect(formatLogLine(2, line, false)).toMatch(short);
});

test('reassembles lines from arbitrary chunks, including an unterminated last line', async () => {
  const lines: string[] = [];
  const stream = new PassThrough();
  eachLine(stream, (line) => lines.push(line));
  for (const piece of ['on', 'e\ntw', 'o\n\nthree']) stream.write(piece);
  stream.end();
  await new Promise((resolve) => stream.once('close', resolve));
  expect(lines).toEqual(['one', 'two', 'three']);
});
