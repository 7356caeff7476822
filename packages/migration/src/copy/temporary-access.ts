import { randomBytes } from 'node:crypto';
import { Right, digestIdentity, openAcl, type Acl, type Identity } from '@grove/typescript';
import { absolutePath, grants, inParallel, isSameIdentity } from '@grove/subtree';
import { isMasked } from '@grove/wire';
import { OperatorError } from '../operator-error';
import type { CredentialStore } from './credential-file';
import { SessionLostError, deniedError, type CopySide } from './side';

const ZNODES_AT_A_TIME = 64;
/** The server replaces this entry with the caller's identities. */
const CALLER_ENTRY: Acl = { rights: Right.all, identity: { scheme: 'auth', id: '' } };

/**
 * Lets a copy write to znodes whose ACL would forbid that, such as a read-only parent. Until the copy has finished, such a znode has its
 * final ACL plus one entry for a random `digest` identity that only this copy knows, so no other client gains a permission.
 * An unfinished copy must leave the entries in place: without them, only a superuser could complete it. The credential is stored for the
 * next run.
 */
export class TemporaryAccess {
  /** The target znodes that have the extra entry. The value is the final ACL if the entry is `CALLER_ENTRY`, which cannot be recognized. */
  private readonly held = new Map<string, readonly Acl[] | null>();
  /** An `auth` entry in `--acl` would expand to the random identity too, so the caller's own identities are used in that case. */
  private readonly usesCaller: boolean;
  private credential: { readonly text: string; readonly identity: Identity } | null = null;
  private location: string | null = null;
  private hasRecovered = false;
  private identities: readonly Identity[] = [];
  private isRestricted = false;
  /** Resolves when the current session has authenticated with `credential`. */
  private authenticated: Promise<void> | null = null;

  constructor(
    private readonly store: CredentialStore,
    replacementAcl: readonly Acl[] | null,
  ) {
    this.usesCaller = replacementAcl?.some(({ identity }) => identity.scheme === 'auth') ?? false;
  }

  /** Number of znodes that may have the extra entry. */
  get size(): number {
    return this.held.size;
  }

  /** Prepares a new session with the target. The first call also finds the entries that an unfinished run has left. */
  async attach(target: CopySide, advance: () => void): Promise<void> {
    this.authenticated = null;
    this.location = target.location;
    this.identities = await target.identities();
    this.isRestricted = await target.isRestricted();
    const stored = this.hasRecovered || this.usesCaller ? null : this.store.load(target.location);
    if (stored !== null) this.credential = credentialOf(stored);
    if (this.credential !== null) await this.entry(target);
    if (stored !== null) await this.recover(target, advance);
    this.hasRecovered = true;
  }

  /** Returns true if the caller is known to have the `needed` permissions on a znode with this ACL. */
  suffices(acl: readonly Acl[], needed: number = Right.all): boolean {
    return grants(acl, this.identities, needed);
  }

  /**
   * Returns the ACL to write in place of `acl`. An entry is added only if the caller can remove it again. Otherwise, this method throws
   * unless `acl` itself grants the `needed` permissions.
   */
  async extend(target: CopySide, path: string, acl: readonly Acl[], needed = 0): Promise<readonly Acl[]> {
    if (this.suffices(acl)) {
      if (this.usesCaller) this.held.delete(path);
      return acl;
    }
    if (this.isRestricted && !(await policyGrantsAdmin(target, path))) {
      if (this.suffices(acl, needed)) return acl;
      throw new OperatorError(
        `cannot copy ${absolutePath(target.root, path)}: its ACL does not let you create its children, and a temporary ACL entry requires the ` +
          `access policy's admin permission. Ask for that permission on ${target.root}, or authenticate as a superuser with ${target.authOption}`,
      );
    }
    const entry = await this.entry(target);
    this.held.set(path, this.usesCaller ? acl : null);
    return [...acl, entry];
  }

  /** Removes the extra entry from an ACL that was read from the target, where its hash may be masked. */
  strip(acl: readonly Acl[]): readonly Acl[] {
    const { credential } = this;
    if (credential === null) return acl;
    const isExtra = (entry: Acl): boolean =>
      isMasked(entry) ? userOf(entry.identity) === userOf(credential.identity) : isSameIdentity(entry.identity, credential.identity);
    return acl.filter((entry) => !isExtra(entry));
  }

  /** Returns a function that undoes the bookkeeping of a following `extend`, for use if the write is rejected. */
  checkpoint(path: string): () => void {
    const before = this.held.get(path);
    return () => {
      if (before === undefined) this.held.delete(path);
      else this.held.set(path, before);
    };
  }

  /** Deletes the stored credential if it is certain that no znode has the extra entry. */
  discardIfUnused(): void {
    if (this.location !== null && this.hasRecovered && this.credential !== null && this.held.size === 0) this.store.remove(this.location);
  }

  /** Records that a znode was deleted. */
  forget(path: string): void {
    this.held.delete(path);
  }

  /** Removes all extra entries. Call it only after the copy has finished. */
  async release(target: CopySide, advance: () => void): Promise<void> {
    await inParallel(this.held, ZNODES_AT_A_TIME, async ([path, finalAcl]) => {
      const acl = (await target.read(path))?.acl;
      const isExtended = acl !== undefined && (finalAcl !== null || this.strip(acl).length < acl.length);
      if (isExtended && (await target.setAcl(path, finalAcl ?? this.strip(acl))) === 'denied') {
        throw deniedError(target, 'remove the temporary ACL entry from', path);
      }
      this.held.delete(path);
      advance();
    });
    this.discardIfUnused();
  }

  private async entry(target: CopySide): Promise<Acl> {
    if (this.usesCaller) return CALLER_ENTRY;
    if (this.credential === null) {
      const credential = credentialOf(`grove-copy-${randomBytes(4).toString('hex')}:${randomBytes(20).toString('hex')}`);
      this.store.save(target.location, credential.text);
      this.credential = credential;
    }
    const { text, identity } = this.credential;
    await (this.authenticated ??= target.addDigest(text));
    return { rights: Right.all, identity };
  }

  /** Walks the target and not the source, because a znode with an entry may have been deleted from the source since. */
  private async recover(target: CopySide, advance: () => void): Promise<void> {
    for (let level = ['']; level.length > 0;) {
      const next: string[] = [];
      await inParallel(level, ZNODES_AT_A_TIME, async (path) => {
        const znode = await target.read(path).catch((error: unknown) => {
          if (error instanceof SessionLostError) throw error;
          // A znode that the copy cannot read does not have the entry.
          return null;
        });
        advance();
        if (znode === null) return;
        if (this.strip(znode.acl).length < znode.acl.length) this.held.set(path, null);
        for (const name of znode.children) next.push(`${path}/${name}`);
      });
      level = next;
    }
  }
}

/**
 * Asks the policy without changing anything. A child that does not exist has the rules of its parent and no ACL, and the policy is checked
 * before the child's existence.
 */
async function policyGrantsAdmin(target: CopySide, path: string): Promise<boolean> {
  return (await target.setAcl(`${path}/grove-copy-${randomBytes(8).toString('hex')}`, openAcl)) !== 'denied';
}

function userOf({ id }: Identity): string {
  return id.slice(0, id.lastIndexOf(':'));
}

function credentialOf(text: string): { readonly text: string; readonly identity: Identity } {
  const [user = '', password = ''] = text.split(':');
  return { text, identity: digestIdentity(user, password) };
}
