import type { Json } from '@grove/wire';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ErrorNote } from '../../components';
import { Dialog } from '../../dialog';
import { UserText } from '../../user-text';
import { Form, useForm } from '../unsaved';
import { isSameAcl, validateEntry, permissions } from './acl-rules';
import { AclTable } from './acl-table';
import { entryDraftOf, EntryFields, entryOf, type EntryDraft } from './entry-fields';
import { lockoutBy, saveAcl, type Lockout } from './save-acl';

export interface AclDialogProps {
  readonly path: string;
  /** The ACL when the dialog opens. Later values are ignored, and a change is detected when the user saves. */
  readonly stored: Json.GetAclResponse;
  readonly onClose: () => void;
}

interface AclInput {
  readonly drafts: readonly EntryDraft[];
  /** The ACL that saving replaces. After a conflict, it is the other client's. */
  readonly base: Json.GetAclResponse;
  readonly hasConflict: boolean;
}

export const aclForm = new Form<AclInput>('Edit ACL', 'ACL');

/** The outcome of the last attempt to save. An edit clears it. */
interface Feedback {
  /** An error message for each entry. */
  readonly messages?: readonly (string | null)[];
  readonly lockout?: Lockout;
  readonly error?: unknown;
}

export function AclDialog({ path, stored, onClose }: AclDialogProps): JSX.Element {
  const initial = { drafts: stored.acl.map(entryDraftOf), base: stored, hasConflict: false };
  const [{ drafts, base, hasConflict }, update] = useForm(aclForm, path, initial);
  const [feedback, setFeedback] = useState<Feedback>({});
  const [isSaving, setSaving] = useState(false);
  const nextKey = Math.max(-1, ...drafts.map(({ key }) => key)) + 1;
  const change = (next: readonly EntryDraft[]): void => {
    update({ drafts: next });
    setFeedback({});
  };

  const attempt = async (acceptsLockout: boolean): Promise<Feedback> => {
    const before = base.acl;
    const acl = await Promise.all(drafts.map(entryOf));
    const messages = acl.map((entry) => validateEntry(entry, before));
    if (acl.length === 0) throw new Error('An ACL needs at least one entry. Add one.');
    if (messages.some((message) => message !== null)) return { messages };
    if (!isSameAcl(acl, before)) {
      const lockout = acceptsLockout ? null : await lockoutBy(acl, before);
      if (lockout !== null) return { lockout };
      const result = await saveAcl(path, acl, base);
      if (result.kind === 'invalid')
        return result.messages.some((message) => message !== null) ? { messages: result.messages } : { error: result.error };
      if (result.kind === 'conflict') {
        update({ base: result.current, hasConflict: true });
        return {};
      }
    }
    onClose();
    return {};
  };
  const save = async (acceptsLockout: boolean): Promise<void> => {
    setSaving(true);
    setFeedback(await attempt(acceptsLockout).catch((error: unknown) => ({ error })));
    setSaving(false);
  };
  const add = (): void => change([...drafts, { key: nextKey, scheme: 'user', id: '', password: '', rights: permissions.Read }]);

  return (
    <Dialog title={`ACL of ${path}`} onClose={onClose} isWide isEdited={aclForm.has(path)} isBusy={isSaving}>
      <form
        class="stack"
        onSubmit={(event) => {
          event.preventDefault();
          if (!isSaving) void save(false);
        }}
      >
        <fieldset class="stack plain" inert={isSaving}>
          {drafts.map((draft, index) => (
            <EntryFields
              key={draft.key}
              draft={draft}
              position={index + 1}
              message={feedback.messages?.[index] ?? null}
              onChange={(part) => change(drafts.with(index, { ...draft, ...part }))}
              onRemove={() => change(drafts.toSpliced(index, 1))}
            />
          ))}
          <div>
            <button type="button" onClick={add}>
              Add entry
            </button>
          </div>
        </fieldset>
        {hasConflict && (
          <section class="warning" role="alert">
            Another client changed this ACL or recreated the znode, so your changes were not saved. The ACL is now:
            <AclTable label="Current ACL" acl={base.acl} />
          </section>
        )}
        {feedback.lockout !== undefined && <LockoutWarning lockout={feedback.lockout} onAccept={() => !isSaving && void save(true)} />}
        <ErrorNote error={feedback.error} />
        <div class="actions">
          <button type="button" disabled={isSaving} onClick={onClose}>
            Cancel
          </button>
          <button type="submit" class={hasConflict ? 'danger' : 'main'} disabled={isSaving || feedback.lockout !== undefined}>
            {hasConflict ? 'Overwrite with yours' : 'Save'}
          </button>
        </div>
      </form>
    </Dialog>
  );
}

function LockoutWarning({ lockout: { losesAdmin, identities }, onAccept }: { readonly lockout: Lockout; readonly onAccept: () => void }) {
  return (
    <div class="warning stack" role="alert">
      <p>
        <strong>This ACL may lock you out.</strong>{' '}
        {losesAdmin
          ? 'No entry is known to give you the admin permission, which you need to change the ACL again.'
          : 'No entry is known to give you the read permission.'}{' '}
        Your identities: <UserText text={identities.map(({ scheme, id }) => `${scheme}:${id}`).join(', ') || 'none'} />.
      </p>
      <div>
        <button type="button" class="danger" onClick={onAccept}>
          Save anyway
        </button>
      </div>
    </div>
  );
}
