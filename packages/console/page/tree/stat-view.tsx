import type { ComponentChildren } from 'preact';
import { duration, whole } from '../human';
import { Ago, Bytes } from '../parts';
import { hashOf } from '../route';
import { identityInWords, rightsInWords } from './rights';
import type { Acl, Stat } from './znode';

const kinds: Readonly<Record<string, string>> = {
  NODE_KIND_EPHEMERAL: 'Ephemeral: deleted when its session ends',
  NODE_KIND_CONTAINER: 'Container: deleted some time after its last child',
  NODE_KIND_TTL: 'TTL',
};

/** Shows a znode's stat fields. */
export function StatView({ stat }: { readonly stat: Stat }) {
  const { ctimeMs = '0', mtimeMs = '0', version = 0, cversion = 0, aversion = 0, kind = '', ownerSessionId = '0', ttlMs = '0' } = stat;
  return (
    <dl class="facts">
      <Fact name="Kind">
        {kinds[kind] ?? 'Persistent'}
        {ttlMs !== '0' && `: expires ${duration(Number(ttlMs))} after the last change`}
      </Fact>
      {ownerSessionId !== '0' && (
        <Fact name="Owner">
          <a href={hashOf('sessions', `/${ownerSessionId}`)}>session {ownerSessionId}</a>
        </Fact>
      )}
      {/* The root has no timestamps. */}
      {ctimeMs !== '0' && (
        <Fact name="Created">
          <Ago ms={ctimeMs} />
        </Fact>
      )}
      {mtimeMs !== '0' && (
        <Fact name="Modified">
          <Ago ms={mtimeMs} />
        </Fact>
      )}
      <Fact name="Data size">
        <Bytes count={stat.dataLength ?? 0} />
      </Fact>
      <Fact name="Children">{whole(stat.numChildren ?? 0)}</Fact>
      <Fact name="Versions">
        data {version}, children {cversion}, ACL {aversion}
      </Fact>
      <Fact name="Zxids">
        created {stat.czxid ?? 0}, data {stat.mzxid ?? 0}, children {stat.pzxid ?? 0}
      </Fact>
    </dl>
  );
}

function Fact({ name, children }: { readonly name: string; readonly children: ComponentChildren }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

/** Shows a znode's ACL, one entry per line. */
export function RightsView({ acl }: { readonly acl: readonly Acl[] }) {
  return (
    <ul class="rights">
      {acl.map((entry, index) => (
        <li key={index}>
          <strong>{identityInWords(entry)}</strong>: {rightsInWords(entry)}
        </li>
      ))}
    </ul>
  );
}
