import { compareNames } from './natural-order';

test('orders numbers by value, ignores case, and never treats different names as equal', () => {
  const ordered = [
    '',
    '-',
    '0',
    '00',
    '01',
    '1',
    '1a',
    '2',
    '10',
    '99999999999999999998',
    '99999999999999999999',
    'A',
    'a',
    'a-2',
    'a-02x',
    'a-10',
    'a1',
    'a1.9',
    'a1.10',
    'aa',
    'B',
    'b',
    'b2',
    'B10',
    'éa',
    'Éb',
  ];
  for (const [left, one] of ordered.entries()) {
    for (const [right, other] of ordered.entries())
      expect([one, other, Math.sign(compareNames(one, other))]).toEqual([one, other, Math.sign(left - right)]);
  }
});
