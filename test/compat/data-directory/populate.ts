import { equal, rejects } from 'node:assert/strict';
import type * as ClientPackage from '@grove/typescript';
import type { GroveClient } from '@grove/typescript';
import { callJson } from '../hold-call';

type Client = typeof ClientPackage;

/** The short TTL is chosen so that its znode has expired by the time the reaper first runs. */
const TTL_MS = { long: 2 ** 40 - 1, short: 1 } as const;
const LARGE_BYTES = 300_000;

/**
 * Uses the given client library to write every type of state that a cluster can store: all znode kinds, data of various sizes, ACLs,
 * quotas, versions, writes with request IDs, and authenticated sessions that own ephemeral znodes.
 *
 * @param clients A superuser session and two other sessions.
 */
export async function populate(
  library: Client,
  endpoints: readonly string[],
  clients: readonly [GroveClient, GroveClient, GroveClient],
): Promise<void> {
  const [admin, anna, bert] = clients;
  const text = (value: string): Uint8Array => Buffer.from(value);
  const emptyData = new Uint8Array(0);

  await admin.create('/kinds', text('every kind'));
  await admin.create('/kinds/persistent', text('stays'));
  await admin.create('/kinds/ttl-long', text('stays long'), { ttlMs: TTL_MS.long });
  await admin.create('/kinds/ttl-short', text('goes'), { ttlMs: TTL_MS.short });
  await admin.create('/kinds/container', text('has a child'), { container: true });
  await admin.create('/kinds/container/child', emptyData);
  await admin.create('/kinds/emptied', emptyData, { container: true });
  await admin.create('/kinds/emptied/child', emptyData);
  await admin.delete('/kinds/emptied/child');
  for (let n = 0; n < 12; n++) await admin.create('/kinds/job-', text(`${n}`), { sequential: true });
  await admin.delete('/kinds/job-0000000007');
  await admin.create('/kinds/ttl-', text('both'), { ttlMs: TTL_MS.long, sequential: true });

  await admin.create('/data', emptyData);
  await admin.create('/data/one', Uint8Array.of(0));
  await admin.create(
    '/data/every-byte',
    Uint8Array.from({ length: 256 }, (_, n) => n),
  );
  await admin.create('/data/large', new Uint8Array(LARGE_BYTES).fill(0x5a));
  await admin.create('/data/grün/日本', text('names in every alphabet'), { parents: true });
  for (let n = 0; n < 5; n++) await admin.setData('/data/one', text(`version ${n + 1}`), { version: n });
  await admin.create('/data/emptied', text('something'));
  await admin.setData('/data/emptied', emptyData);
  await admin.create('/data/absent', null);

  const { digestIdentity, anyone, caller, Right } = library;
  await anna.addAuth('digest', 'anna:one');
  await anna.addAuth('digest', 'anna:two');
  await bert.addAuth('digest', 'bert:three');
  await admin.create('/lists', emptyData);
  await anna.create('/lists/anna', text('hers'), { acl: [{ rights: Right.all, identity: caller }] });
  await anna.create('/lists/anna/deeper', text('open'), {});
  await admin.create('/lists/shared', text('read by all'), {
    acl: [
      { rights: Right.read, identity: anyone },
      { rights: Right.write, identity: digestIdentity('bert', 'three') },
      { rights: Right.all, identity: { scheme: 'ip', id: '10.0.0.0/8' } },
      { rights: Right.admin, identity: { scheme: 'x509', id: 'CN=operator,O=grove' } },
    ],
  });
  await admin.create('/lists/no-rights', emptyData, { acl: [{ rights: 0, identity: anyone }] });
  await admin.create('/lists/changed', emptyData);
  for (let n = 0; n < 3; n++) await admin.setAcl('/lists/changed', [{ rights: Right.all - n, identity: anyone }], { version: n });

  await admin.create('/limited', emptyData);
  await admin.setQuota('/limited', { countHard: 5, bytesSoft: 10 });
  await admin.create('/limited/a', text('more than ten bytes'));
  await admin.setQuota('/data', { bytesHard: 10_000_000, countSoft: 1 });
  await admin.setQuota('/lists', { countHard: 100 });
  await admin.removeQuota('/lists');

  await anna.create('/kinds/anna', text('while she is there'), { ephemeral: true });
  await anna.create('/kinds/anna-', emptyData, { ephemeral: true, sequential: true });
  await bert.create('/kinds/bert', emptyData, { ephemeral: true });

  await admin.multi([
    { type: 'create', path: '/together', data: text('one'), kind: 'persistent', sequential: false },
    { type: 'create', path: '/together/a', data: emptyData, kind: 'persistent', sequential: false },
    { type: 'setData', path: '/together', data: text('two'), version: 0 },
  ]);
  await library.writeOnce(endpoints, { type: 'create', path: '/once', data: text('by its id'), kind: 'persistent', sequential: false });
  // A refused write is stored under its request ID too.
  await rejects(library.writeOnce(endpoints, { type: 'delete', path: '/never', version: null }), { name: 'NONODE' });
  await admin.create('/gone/with/all/below', emptyData, { parents: true });
  await admin.delete('/gone', { subtree: true });
}

/**
 * Makes writes fail with an error message, in a session and under a request ID. From feature level 6, their responses are stored without
 * the message. The session's response stays stored until its next write.
 */
export async function failWrites(library: Client, endpoints: readonly string[], client: GroveClient): Promise<void> {
  const acl = [{ rights: library.Right.all, identity: { scheme: 'ip', id: '1.2.3' } }];
  const create = { type: 'create', path: '/kinds/refused', data: '', kind: 'persistent', sequential: false, acl } as const;
  const withMessage = { name: 'INVALIDACL', message: /unknown scheme/ };
  await rejects(library.writeOnce(endpoints, create), withMessage);
  await rejects(client.multi([{ type: 'check', path: '/kinds', version: null }, create]), { name: 'INVALIDACL' });
  await rejects(client.create(create.path, '', { acl }), withMessage);
}

/** Makes a session delete its own ephemeral znode without the delete permission, which succeeds only from feature level 7. */
export async function deleteAsOwner(library: Client, endpoints: readonly string[], client: GroveClient, parent: string): Promise<void> {
  const { anyone, Right } = library;
  await client.create(parent, '', { acl: [{ rights: Right.read | Right.create, identity: anyone }] });
  await client.create(`${parent}/kept`, '');
  await client.create(`${parent}/released`, '', { ephemeral: true });
  const remove = (name: string, asOwner: boolean): Promise<unknown> => {
    // The TypeScript client encodes `asOwner`, but its types do not declare it.
    const operation = { type: 'delete', path: `${parent}/${name}`, version: null, asOwner } as const;
    return library.writeOnce(endpoints, operation, { session: client.credentials });
  };
  await rejects(remove('kept', true), library.GroveError);
  await rejects(remove('released', false), { name: 'NOAUTH' });
  await remove('released', true);
}

/**
 * Makes the writes whose outcome or stored response depends on feature level 8: with a live and an ended lock session, a put with another
 * ACL, and a multi whose large response is stored apart from its request ID.
 */
export async function writeGuarded(library: Client, endpoints: readonly string[], client: GroveClient, path: string): Promise<void> {
  await client.create(path, 'x'.repeat(1_000));
  await library.writeOnce(endpoints, {
    type: 'multi',
    parts: [
      { type: 'getData', path },
      { type: 'setData', path, data: 'read', version: 0 },
    ],
  });
  const acl = [{ rights: library.Right.read, identity: library.anyone }];
  await rejects(client.put(path, 'refused', { acl }), { name: 'INVALIDACL' });
  const underLock = (lockSessionId: number): Promise<unknown> =>
    callJson(endpoints[0] ?? '', 'CoordinationService/SetData', { path, data: btoa('locked'), call: { lockSessionId } });
  await underLock(client.sessionId);
  await rejects(underLock(1), /LOCKEXPIRED/);
  equal((await client.getData(path, { consistency: 'linearizable' })).stat.version, 2);
}
