import { Argument, Command } from 'commander';
import { afterWordBreak, candidatesOf, completionOf } from './completion';

const program = new Command('grove').option('--json').option('--endpoints <host:port>').option('--tls-ca <file>');
program.command('get <path>').option('-s, --stat').option('-f, --file <file>');
program.command('getAcl <path>');
program.command('import <dir> <path>');
program.command('completion').addArgument(new Argument('<shell>').choices(['bash', 'zsh']));
program.command('complete', { hidden: true });
const snapshot = program.command('snapshot');
snapshot.command('save').option('--dir <folder>');
snapshot.command('verify <file>');

const sources = {
  paths: (beginning: string): Promise<string[]> => Promise.resolve([`${beginning}-a b`]),
  files: (beginning: string): Promise<string[]> => Promise.resolve([`${beginning}file`, `${beginning}folder/`]),
};
const files = ['file', 'folder/'];

test.each([
  [['ge'], ['get', 'getAcl']],
  [[''], ['completion', 'get', 'getAcl', 'help', 'import', 'snapshot']],
  [['help', 's'], ['snapshot']],
  [
    ['snapshot', ''],
    ['help', 'save', 'verify'],
  ],
  [
    ['snapshot', 'save', '--'],
    ['--dir', '--endpoints', '--json', '--tls-ca'],
  ],
  [
    ['get', '-'],
    ['--endpoints', '--file', '--json', '--stat', '--tls-ca', '-f', '-s'],
  ],
  [['get', ''], ['/']],
  [['get', '/a'], ['/a-a b']],
  [['--endpoints', 'get', 'get', '-s', '/a'], ['/a-a b']],
  [['get', '/a', 'x'], []],
  [['get', '-f', ''], files],
  [['--tls-ca', ''], files],
  [['--endpoints', ''], []],
  [['snapshot', 'verify', ''], files],
  [['import', ''], files],
  [['import', 'folder', '/'], ['/-a b']],
  [['completion', 'b'], ['bash']],
])('completes %j', async (words, expected) => {
  expect(await candidatesOf(program, words, sources)).toEqual(expected);
});

test.each([
  ['get /x', '/x', String.raw`/x-a\ b`],
  [String.raw`get /x\ `, String.raw`/x\ `, String.raw`/x\ -a\ b`],
  [`get '/x `, '/x ', '/x -a b'],
  [`get "/x`, '/x', '/x-a b'],
  ['snap', 'snap', 'snapshot '],
  [`'snap`, 'snap', `snapshot' `],
])('completes %s in the same quoting style', async (line, typed, found) => {
  expect(await completionOf(program, line, sources)).toMatchObject({ typed, found: [found] });
});

test.each([
  [['a b'], ['a b"']],
  [
    ['a b', 'a c'],
    ['a b', 'a c'],
  ],
])('in the shell, the matches %j close the quote only if there is one', async (matches, found) => {
  const inShell = { ...sources, paths: (): Promise<string[]> => Promise.resolve(matches), dialect: 'grove' as const };
  expect(await completionOf(program, 'get "a', inShell)).toMatchObject({ found });
});

test('for bash, returns only the part after the last word break', async () => {
  expect(afterWordBreak(await completionOf(program, 'get /a:b=c', sources))).toEqual([String.raw`c-a\ b`]);
  expect(afterWordBreak(await completionOf(program, `get '/a:b=c`, sources))).toEqual(['/a:b=c-a b']);
});
