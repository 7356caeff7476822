import { useState } from 'preact/hooks';
import { UserText } from '../user-text';
import { unsaved } from './unsaved';

/**
 * Shows the unsaved edit of a znode that was deleted. Until the edit is discarded, the browser asks for confirmation before closing the
 * page.
 */
export function LostEdit({ path }: { readonly path: string }) {
  const [edited, setEdited] = useState(() => unsaved.get(path));
  if (edited === undefined) return null;
  const forget = (): void => {
    unsaved.delete(path);
    setEdited(undefined);
  };
  return (
    <section class="stack" aria-label="Unsaved changes">
      <p class="warning">You had unsaved changes to this znode:</p>
      <pre class="data">
        <UserText text={edited.text} isMultiline />
      </pre>
      <div class="actions">
        <button type="button" onClick={forget}>
          Discard
        </button>
      </div>
    </section>
  );
}
