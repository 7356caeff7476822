import type { Json } from '@grove/wire';
import type { JSX } from 'preact';
import { Table } from '../../components';
import { UserText } from '../../user-text';
import { describeIdentity, describePermissions } from '../acl-text';
import { keyOf } from './acl-rules';

export function AclTable({ label, acl }: { readonly label: string; readonly acl: readonly Json.Acl[] }): JSX.Element {
  return (
    <div class="acl-table">
      <Table
        label={label}
        columns={[
          { title: 'Identity', cell: (entry: Json.Acl) => <UserText text={describeIdentity(entry)} /> },
          { title: 'Permissions', cell: describePermissions },
        ]}
        rows={acl}
        // Masked entries can be equal.
        keyOf={(entry) => `${acl.indexOf(entry)} ${keyOf(entry)}`}
        empty="No entries."
      />
    </div>
  );
}
