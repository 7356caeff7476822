import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Target, TargetName, TlsFiles } from './target';

export function withFiveServers(name: TargetName, target: Target): Target {
  return { ...target, name, start: async (options) => Object.assign(await target.start({ ...options, servers: 5 }), { name }) };
}

export function withFlags(name: TargetName, target: Target, flags: Readonly<Record<string, string>>): Target {
  return {
    ...target,
    name,
    start: async (options) => Object.assign(await target.start({ ...options, flags: { ...options.flags, ...flags } }), { name }),
  };
}

export function withTls(name: TargetName, target: Target): Target {
  return {
    name,
    missing: () =>
      spawnSync('openssl', ['version']).status === 0 ? target.missing() : 'openssl was not found in PATH: run apt-get install openssl',
    async start(options) {
      const tls = writeCertificate(options.directory);
      const ca = readFileSync(tls.cert, 'utf8');
      return Object.assign(await target.start({ ...options, tls }), { name, entry: { ca } });
    },
  };
}

/** Writes a self-signed certificate for loopback servers and for clients. */
export function writeCertificate(directory: string): TlsFiles {
  const tls = { cert: join(directory, 'cert.pem'), key: join(directory, 'key.pem'), both: join(directory, 'both.pem') };
  const request = 'req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=bench -addext subjectAltName=IP:127.0.0.1,DNS:localhost';
  execFileSync('openssl', [...request.split(' '), '-keyout', tls.key, '-out', tls.cert], { stdio: 'pipe' });
  writeFileSync(tls.both, readFileSync(tls.key, 'utf8') + readFileSync(tls.cert, 'utf8'));
  return tls;
}
