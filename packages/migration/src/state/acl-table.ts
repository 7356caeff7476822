import { Right, type Acl } from '@grove/wire';
import { decodeAcl } from '../files/stored-acl';
import { keyOf } from './znode-path';

export const OPEN_ACL = 0;
/** Stands for an ACL that is missing from a snapshot's table, because it was first used after the table had been written. */
export const UNKNOWN_ACL = -1;

/** Numbers the distinct ACLs. */
export class AclTable {
  private readonly acls: (readonly Acl[])[] = [[]];
  private readonly numbers = new Map<string, number>();

  numberOf(encoded: Uint8Array): number {
    return this.numbers.getOrInsertComputed(keyOf(encoded), () => {
      const acl = decodeAcl(encoded);
      return isOpen(acl) ? OPEN_ACL : this.acls.push(acl) - 1;
    });
  }

  /** Returns an empty list for the open ACL. */
  get(number: number): readonly Acl[] {
    const acl = this.acls[number];
    if (acl === undefined) throw new RangeError(`no ACL has the number ${number}`);
    return acl;
  }
}

function isOpen([entry, ...others]: readonly Acl[]): boolean {
  return others.length === 0 && entry?.rights === Right.all && entry.identity.scheme === 'world' && entry.identity.id === 'anyone';
}
