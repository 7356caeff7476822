import { proxyFor } from './proxy-selection';

test.each([
  ['https://login.example.com', '', true],
  ['http://127.0.0.1', '', false],
  ['https://login.example.com', 'a, *', false],
  ['https://login.example.com', 'Example.COM', false],
  ['https://login.example.com', 'a,.example.com', false],
  ['https://login.example.com', '*.example.com:443', false],
  ['https://login.example.com', 'example.com:8443', true],
  ['https://login.example.com', 'ample.com,', true],
  ['https://10.1.2.3', '10.0.0.0/8', false],
  ['https://10.1.2.3', '2.3 10.0.0.0/16 10.0.0.0/99 ::/0', true],
  ['https://[::1]:8443', '::1', false],
  ['https://[::1]:8443', '[::1]:8443', false],
])('%s with NO_PROXY=%j uses the proxy: %s', (url, NO_PROXY, isProxied) => {
  expect(proxyFor(new URL(url), { HTTPS_PROXY: 'proxy:3128', NO_PROXY })?.href).toBe(isProxied ? 'http://proxy:3128/' : undefined);
});

test.each(['socks5://ann:secret@proxy', 'http://ann:secret@'])(
  'rejects the proxy URL %s without including it in the error message',
  (https_proxy) => {
    expect(() => proxyFor(new URL('https://a.example'), { https_proxy })).toThrow(/^HTTPS_PROXY is not an HTTP proxy URL(?!.*secret)/);
  },
);

test.each([
  ['http://s3.example.com', '', 'plain'],
  ['https://s3.example.com', '', 'secure'],
  ['http://s3.example.com', 'example.com:80', undefined],
])('%s with NO_PROXY=%j uses the proxy of its scheme', (url, NO_PROXY, host) => {
  expect(proxyFor(new URL(url), { HTTP_PROXY: 'plain', HTTPS_PROXY: 'secure', NO_PROXY })?.host).toBe(host);
});
