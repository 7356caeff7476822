import { parseOrigins } from './browser-origins';

test('parses a list of origins', () => {
  expect([...parseOrigins(' https://a.example,http://localhost:3000 ')]).toEqual(['https://a.example', 'http://localhost:3000']);
  expect(parseOrigins('').size).toBe(0);
});

test.each(['*', 'null', 'a.example', 'https://a.example/', 'https://A.example', 'https://a.example:443', 'file:///a'])(
  'rejects the invalid origin %s',
  (text) => {
    expect(() => parseOrigins(text)).toThrow(`--browser-origins: '${text}'`);
  },
);
