import type { Json } from '@grove/wire';
import { isMasked } from '@grove/wire/client/rights';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { usePolling } from '../../cluster/use-polling';
import { ErrorNote } from '../../components';
import { callInOrder } from '../in-order';
import { AclDialog, aclForm } from './acl-dialog';
import { AclTable } from './acl-table';

const pollIntervalMs = 1_000;

/** Shows and edits a znode's ACL. It does not depend on reading the znode, because the admin permission suffices for both. */
export function AclTab({ path }: { readonly path: string }): JSX.Element {
  const [{ stored, error }, setState] = useState<{ readonly stored?: Json.GetAclResponse; readonly error?: unknown }>({});
  const [edited, setEdited] = useState(() => aclForm.get(path)?.base ?? null);
  const close = (): void => {
    aclForm.discard(path);
    setEdited(null);
  };
  usePolling(
    pollIntervalMs,
    async (signal) => {
      const next = await callInOrder('GetAcl', { path }, signal).then(
        (response) => ({ stored: response }),
        (failure: unknown) => ({ error: failure }),
      );
      if (!signal.aborted) setState(next);
    },
    // Closing the dialog restarts the polling, so that a saved ACL appears immediately.
    [path, edited],
  );
  const hasMasked = stored?.acl?.some(isMasked) === true;
  return (
    <>
      <ErrorNote error={error} />
      {stored !== undefined && (
        <>
          <AclTable label="ACL entries" acl={stored.acl} />
          <p class="faint note">
            ACL version {stored.stat?.aversion ?? 0}. Children do not inherit this ACL. If the cluster has an access policy, it applies too.
          </p>
          {hasMasked && (
            <p class="warning">Password hashes in this ACL are masked. Reading them and changing the ACL requires the admin permission.</p>
          )}
          <div class="actions">
            <button type="button" onClick={() => setEdited(stored)}>
              Edit ACL
            </button>
          </div>
        </>
      )}
      {edited !== null && <AclDialog path={path} stored={edited} onClose={close} />}
    </>
  );
}
