import type { Json } from '@grove/wire';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { Bytes as Size } from '../components';
import { UserText } from '../user-text';
import { fromBase64, gunzip, isGzip, type Bytes } from './bytes';
import { displayOf } from './data-display';

/** Number of characters that are shown initially. The limit exists because browsers are slow to render a megabyte of text. */
const charactersAtFirst = 50_000;

/** Shows a znode's data in its detected format. */
export function DataView({ znode }: { readonly znode: Json.GetDataResponse }) {
  const bytes = useMemo(() => fromBase64(znode.data), [znode.data]);
  const { isDamaged, unpacked } = useUnpacked(bytes);
  const { kind, text, annotation } = useMemo(() => displayOf(unpacked ?? bytes), [bytes, unpacked]);
  const [showsAll, setShowsAll] = useState(false);
  if (kind === 'empty') return <p class="faint">{znode.noData ? 'No data.' : 'Empty data.'}</p>;
  const isShort = showsAll || text.length <= charactersAtFirst;
  return (
    <>
      <p class="faint data-kind">
        {unpacked !== null && 'gzip, decompressed: '}
        {isDamaged && 'gzip, corrupted or too large to decompress: '}
        {kind} · <Size count={(unpacked ?? bytes).length} />
        {annotation !== '' && ` · ${annotation}`}
      </p>
      <pre class="data" tabIndex={0} aria-label="Data">
        <UserText text={isShort ? text : text.slice(0, charactersAtFirst)} isMultiline />
      </pre>
      {!isShort && (
        <button type="button" onClick={() => setShowsAll(true)}>
          Show all
        </button>
      )}
    </>
  );
}

/** Decompresses gzip data. `unpacked` is null if the data is not gzip, is still being decompressed, or cannot be decompressed. */
function useUnpacked(bytes: Bytes): { readonly isDamaged: boolean; readonly unpacked: Bytes | null } {
  const [result, setResult] = useState<{ readonly of: Bytes; readonly unpacked: Bytes | null } | null>(null);
  useEffect(() => {
    if (!isGzip(bytes)) return undefined;
    let isNeeded = true;
    void gunzip(bytes).then((unpacked) => {
      if (isNeeded) setResult({ of: bytes, unpacked });
    });
    return () => {
      isNeeded = false;
    };
  }, [bytes]);
  const unpacked = result?.of === bytes ? result.unpacked : null;
  return { isDamaged: result?.of === bytes && unpacked === null, unpacked };
}
