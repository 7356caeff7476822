import { isReleasedForm } from './released-form';

const ask = (): Promise<null> => Promise.resolve(null);

test.each([
  ['a script without options', { isInteractive: false }, {}, true],
  ['a script with a topic of 0.2.0', { isInteractive: false }, { allow: ['skip-acl'] }, true],
  ['a script that pipes the confirmation', { isInteractive: true }, {}, true],
  ['a script with --fence', { isInteractive: false }, { fence: true }, false],
  ['a script with a later topic', { isInteractive: false }, { allow: ['skip-acl', 'unfenced'] }, false],
  ['an operator at a terminal', { isInteractive: true, ask }, {}, false],
])('whether %s is the released form', (_name, terminal, options, expected) => expect(isReleasedForm(terminal, options)).toBe(expected));
