import type { Json } from '@grove/wire';
import type { ComponentChildren } from 'preact';
import { duration, formatCount } from '../human';
import { Ago, Bytes } from '../components';
import { hashOf } from '../route';

const kinds: Readonly<Record<string, string>> = {
  NODE_KIND_EPHEMERAL: 'Ephemeral: deleted when its session ends',
  NODE_KIND_CONTAINER: 'Container: deleted automatically some time after its last child is deleted',
  NODE_KIND_TTL: 'TTL',
};

/** Shows a znode's stat fields. */
export function StatView({ stat }: { readonly stat: Json.Stat }) {
  const { ctimeMs, mtimeMs, version, cversion, aversion, kind, ownerSessionId, ttlMs } = stat;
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
        <Bytes count={stat.dataLength} />
      </StatField>
      <StatField name="Children">{formatCount(stat.numChildren)}</StatField>
      <StatField name="Versions">
        data {version}, children {cversion}, ACL {aversion}
      </StatField>
      <StatField name="Zxids">
        created {stat.czxid}, data {stat.mzxid}, children {stat.pzxid}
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
