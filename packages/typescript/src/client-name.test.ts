import os from 'node:os';
import { basename } from 'node:path';
import { clientNameHeader } from './client-name';

afterEach(() => jest.restoreAllMocks());

function defaultName(host: () => string, execArgv: string[], args: string[]): string {
  jest.spyOn(os, 'hostname').mockImplementation(host);
  jest.replaceProperty(process, 'execArgv', execArgv);
  jest.replaceProperty(process, 'argv', [process.execPath, ...args]);
  return decodeURIComponent(clientNameHeader());
}

const node = basename(process.execPath);

test.each([
  ['a script', [], ['/srv/app.js', 'secret'], 'app.js'],
  ['node -e', ['-e', 'code'], ['/secret'], node],
  ['node --eval=', ['--eval=code'], ['/secret'], node],
  ['a script on standard input', [], ['-', 'secret'], node],
  ['the REPL', [], [], node],
])('the default name of %s contains no argument', (_, execArgv, args, program) => {
  expect(defaultName(() => 'web-1', execArgv, args)).toBe(`web-1/${program}[${process.pid}]`);
});

test('the default name keeps the process ID if the host and program are long', () => {
  const name = defaultName(() => 'é'.repeat(255), [], [`/${'p'.repeat(255)}`]);
  expect(name).toBe(`${'é'.repeat(64)}/${'p'.repeat(48)}[${process.pid}]`);
});

test('the default name does not require a host name', () => {
  const fail = (): string => {
    throw new Error('EPERM');
  };
  expect(defaultName(fail, [], ['/app.js'])).toBe(`unknown/app.js[${process.pid}]`);
});

test('the header is printable ASCII for any name', () => {
  expect(clientNameHeader(' 5%\r\né\ud800')).toBe('%205%25%0d%0a%c3%a9%ef%bf%bd');
});
