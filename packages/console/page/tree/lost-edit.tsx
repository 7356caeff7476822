import { UserText } from '../user-text';
import { editForm } from './editing/editor';

/** Shows the unsaved edit of a znode that cannot be read. */
export function LostEdit({ path }: { readonly path: string }) {
  const edited = editForm.get(path);
  if (edited === undefined) return null;
  return (
    <section class="stack" aria-label="Unsaved changes">
      <p class="warning">You had unsaved changes to this znode:</p>
      <pre class="data">
        <UserText text={edited.text} isMultiline />
      </pre>
      <div class="actions">
        <button type="button" onClick={() => editForm.discard(path)}>
          Discard
        </button>
      </div>
    </section>
  );
}
