import type { Json } from '@grove/wire';
import type { JSX } from 'preact';
import { escapeInvisible } from '../../invisible-characters';
import { UserText } from '../../user-text';
import { toBase64 } from '../bytes';
import { permissions } from './acl-rules';

/** The schemes, each with the form of its IDs. */
const schemes: Readonly<Record<string, string>> = {
  world: 'anyone',
  auth: 'your current identities',
  user: 'NAME',
  role: 'NAME',
  group: 'NAME',
  digest: 'USER or USER:HASH',
  ip: '10.0.0.0/8',
  x509: 'CN=NAME',
  sasl: 'NAME',
  kerberos: 'NAME',
  oidc: 'SUBJECT',
  k8s: 'NAMESPACE/ACCOUNT',
  spiffe: '//DOMAIN/PATH',
};

/** An ACL entry as it is being edited. */
export interface EntryDraft {
  readonly key: number;
  readonly scheme: string;
  readonly id: string;
  /** For the digest scheme: if not empty, the hash in the ID is computed from it. */
  readonly password: string;
  readonly rights: number;
  /** The stored entry that the draft was made from. */
  readonly stored?: Json.Acl;
}

export function entryDraftOf(stored: Json.Acl, key: number): EntryDraft {
  return { key, scheme: stored.identity?.scheme ?? '', id: stored.identity?.id ?? '', password: '', rights: stored.rights, stored };
}

export async function entryOf({ scheme, id: typed, password, rights, stored }: EntryDraft): Promise<Json.Acl> {
  let id = typed === stored?.identity?.id ? typed : typed.trim();
  if (scheme === 'digest' && password !== '') {
    const [user = ''] = id.split(':');
    const hash = await crypto.subtle.digest('SHA-1', new TextEncoder().encode(`${user}:${password}`));
    id = `${user}:${toBase64(new Uint8Array(hash))}`;
  }
  return { rights, identity: { scheme, id }, noRights: rights === 0 && stored?.noRights === true };
}

export interface EntryFieldsProps {
  readonly draft: EntryDraft;
  /** 1-based position in the ACL. */
  readonly position: number;
  readonly message: string | null;
  readonly onChange: (change: Partial<EntryDraft>) => void;
  readonly onRemove: () => void;
}

export function EntryFields({
  draft: { scheme, id, password, rights },
  position,
  message,
  onChange,
  onRemove,
}: EntryFieldsProps): JSX.Element {
  return (
    <fieldset class="acl-entry" aria-label={`Entry ${position}`}>
      <div class="acl-identity">
        <select
          aria-label="Scheme"
          value={scheme}
          onChange={({ currentTarget: { value } }) => onChange({ scheme: value, id: value === 'world' ? 'anyone' : '', password: '' })}
        >
          {[...new Set([...Object.keys(schemes), scheme])].map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
        <input
          class="mono"
          aria-label="ID"
          aria-invalid={message !== null}
          autocomplete="off"
          spellcheck={false}
          placeholder={schemes[scheme]}
          disabled={scheme === 'world' || scheme === 'auth'}
          value={id}
          onInput={({ currentTarget }) => onChange({ id: currentTarget.value })}
        />
        {scheme === 'digest' && (
          <input
            type="password"
            aria-label="Password"
            autocomplete="new-password"
            placeholder={id.includes(':') ? 'New password (optional)' : 'Password'}
            value={password}
            onInput={({ currentTarget }) => onChange({ password: currentTarget.value })}
          />
        )}
      </div>
      <div class="acl-permissions">
        {Object.entries(permissions).map(([name, bit]) => (
          <label key={name}>
            <input type="checkbox" checked={(rights & bit) !== 0} onChange={() => onChange({ rights: rights ^ bit })} /> {name}
          </label>
        ))}
        <button type="button" class="link" onClick={onRemove}>
          Remove
        </button>
      </div>
      {escapeInvisible(id) !== id && (
        <p class="warning">
          This ID contains invisible characters: <UserText text={id} />
        </p>
      )}
      {message !== null && (
        <p class="error" role="alert">
          <UserText text={message} />
        </p>
      )}
    </fieldset>
  );
}
