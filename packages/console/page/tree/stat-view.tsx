import type { ComponentChildren } from 'preact';
import { duration, formatCount } from '../human';
import { Ago, Bytes } from '../components';
import { hashOf } from '../route';
import type { Stat } from './znode';

const kinds: Readonly<Record<string, string>> = {
  NODE_KIND_EPHEMERAL: 'Ephemeral: deleted when its session ends',
  NODE_KIND_CONTAINER: 'Container: deleted automatically some time after its last child is deleted',
  NODE_KIND_TTL: 'TTL',
};

/** Shows a znode's stat fields. */
export function StatView({ stat }: { readonly stat: Stat }) {
  const { ctimeMs = '0', mtimeMs = '0', version = 0, cversion = 0, aversion = 0, kind = '', ownerSessionId = '0', ttlMs = '0' } = stat;
  return (
    <dl class="facts">
      <StatField name="Kind">
        {kinds[kind] ?? 'Persistent'}
        {ttlMs !== '0' && `: expires ${duration(Number(ttlMs))} after the last change`}
      </StatField>
      {ownerSessionId !== '0' && (
        <StatField name="Owner">
          <a href={hashOf('sessions', `/${ownerSessionId}`)}>session {ownerSessionId}</a>
        </StatField>
      )}
      {/* The root znode has no timestamps. */}
      {ctimeMs !== '0' && (
        <StatField name="Created">
          <Ago ms={ctimeMs} />
        </StatField>
      )}
      {mtimeMs !== '0' && (
        <StatField name="Modified">
          <Ago ms={mtimeMs} />
        </StatField>
      )}
      <StatField name="Data size">
        <Bytes count={stat.dataLength ?? 0} />
      </StatField>
      <StatField name="Children">{formatCount(stat.numChildren ?? 0)}</StatField>
      <StatField name="Versions">
        data {version}, children {cversion}, ACL {aversion}
      </StatField>
      <StatField name="Zxids">
        created {stat.czxid ?? 0}, data {stat.mzxid ?? 0}, children {stat.pzxid ?? 0}
      </StatField>
    </dl>
  );
}

function StatField({ name, children }: { readonly name: string; readonly children: ComponentChildren }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}
