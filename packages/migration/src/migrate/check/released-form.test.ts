import { isReleasedForm } from './released-form';

test.each([
  ['a script without options', { isAttended: false }, {}, true],
  ['a script with a topic of 0.2.0', { isAttended: false }, { allow: ['skip-acl'] }, true],
  ['a script with --fence', { isAttended: false }, { fence: true }, false],
  ['a script with a later topic', { isAttended: false }, { allow: ['skip-acl', 'unfenced'] }, false],
  ['an operator at a terminal', { isAttended: true }, {}, false],
])('whether %s is the released form', (_name, terminal, options, expected) => expect(isReleasedForm(terminal, options)).toBe(expected));
