import { useRef, useState } from 'preact/hooks';
import { call, CallError, newRequestId } from '../calls';
import { Dialog } from '../dialog';
import { ErrorNote } from '../components';
import { go } from '../route';
import { toBase64 } from './bytes';
import { CodeField } from './editing/code-field';
import { useCode } from './editing/use-code';
import { observeZxid } from './in-order';
import { childOf } from './paths';
import { Form, useForm } from './unsaved';
import { znodeTab } from './znode-tab';

/** The kinds of znode that the user can create. Ephemeral znodes are not offered, because the page has no session that could own them. */
const kinds = {
  NODE_KIND_PERSISTENT: 'Persistent: exists until deleted',
  NODE_KIND_CONTAINER: 'Container: deleted automatically some time after its last child is deleted',
  NODE_KIND_TTL: 'TTL: deleted if not modified within its time to live',
} as const;

const emptyForm = {
  name: '',
  data: '',
  kind: 'NODE_KIND_PERSISTENT' as keyof typeof kinds,
  seconds: '3600',
  isSequential: false,
  /** The request ID of an attempt whose outcome is unknown. Submitting the same form again repeats it, and so returns its result. */
  unsettledId: null as string | null,
};

export const createForm = new Form<typeof emptyForm>('New child');

/** Dialog that creates a child znode and then opens it. */
export function CreateDialog({ parent, onClose }: { readonly parent: string; readonly onClose: () => void }) {
  const [form, update] = useForm(createForm, parent, emptyForm);
  const [error, setError] = useState<unknown>(null);
  const [isCreating, setCreating] = useState(false);
  const code = useCode(form.name, form.data);
  const cancel = useRef<HTMLButtonElement>(null);
  const change = (part: Partial<typeof form>): void => update({ ...part, unsettledId: null });
  const create = async (event: Event): Promise<void> => {
    event.preventDefault();
    // Data with a syntax error is accepted only after the error has been shown.
    if (code.problem === null && !code.check()) return;
    setError(null);
    setCreating(true);
    const requestId = form.unsettledId ?? newRequestId();
    try {
      const request = {
        path: childOf(parent, form.name),
        data: toBase64(new TextEncoder().encode(form.data)),
        kind: form.kind,
        sequential: form.isSequential,
        ...(form.kind === 'NODE_KIND_TTL' && { ttlMs: String(Math.round(Number(form.seconds) * 1_000)) }),
      };
      const { path, zxid } = await call('Create', request, { requestId });
      observeZxid(zxid);
      onClose();
      znodeTab.set('Data');
      go('tree', path);
    } catch (failure) {
      const reason = failure instanceof CallError ? failure.reason : '';
      // A repetition that reached no replica settles nothing.
      if (reason !== 'CONNECTIONLOSS' && reason !== 'NOTOKEN') update({ unsettledId: reason === 'OUTCOMEUNKNOWN' ? requestId : null });
      setError(failure);
      setCreating(false);
    }
  };
  return (
    <Dialog title={`New child of ${parent}`} onClose={onClose} isEdited={form.name !== '' || form.data !== ''} isBusy={isCreating}>
      <form class="stack" onSubmit={(event) => void create(event)}>
        <fieldset class="stack plain" inert={isCreating}>
          <label class="field">
            Name
            <input
              class="mono"
              required={!form.isSequential}
              pattern="[^\/]+"
              title="The name must not contain /"
              autocomplete="off"
              value={form.name}
              onInput={({ currentTarget }) => change({ name: currentTarget.value })}
            />
          </label>
          <label>
            <input
              type="checkbox"
              checked={form.isSequential}
              onChange={({ currentTarget }) => change({ isSequential: currentTarget.checked })}
            />{' '}
            Sequential (append a sequence number)
          </label>
          <div class="field">
            Data
            <CodeField code={code} onChange={(data) => change({ data })} onLeave={() => cancel.current?.focus()} />
          </div>
          <label class="field">
            Kind
            <select value={form.kind} onChange={({ currentTarget }) => change({ kind: currentTarget.value as keyof typeof kinds })}>
              {Object.entries(kinds).map(([kind, words]) => (
                <option key={kind} value={kind}>
                  {words}
                </option>
              ))}
            </select>
          </label>
          {form.kind === 'NODE_KIND_TTL' && (
            <label class="field">
              TTL in seconds
              <input
                type="number"
                min="0.001"
                step="any"
                required
                value={form.seconds}
                onInput={({ currentTarget }) => change({ seconds: currentTarget.value })}
              />
            </label>
          )}
        </fieldset>
        <ErrorNote error={error} />
        {form.unsettledId !== null && <p>The znode may exist. Select Create again to find out; that repeats the same request.</p>}
        <div class="actions">
          <button type="button" disabled={isCreating} onClick={onClose} ref={cancel}>
            Cancel
          </button>
          <button type="submit" class="main" disabled={isCreating}>
            {isCreating ? 'Creating …' : code.problem === null ? 'Create' : 'Create anyway'}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
