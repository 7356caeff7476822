import { withoutReplacedToken, type PolicyView, type Principal, type ReadCaller, type Tree } from '@grove/tree';
import { POLICY_PATH, decodePolicy } from '@grove/access-policy';
import type { QueryView } from '../ports';

interface PolicyDocument {
  readonly data: Uint8Array | null;
  /** The rules in a form that can be compared. */
  readonly rules: string;
}

const NO_POLICY: PolicyDocument = { data: null, rules: '' };
const documents = new WeakMap<PolicyView, PolicyDocument>();

/**
 * A caller's permissions at the start of a query on the disk history. The query runs outside the engine with a copy of them, so each of
 * its results may be sent only while `isCurrent` returns true.
 */
export class QueryPermissions {
  readonly view: QueryView;
  private readonly principal: Principal;
  private readonly rules: string;

  constructor(
    tree: Tree,
    private readonly caller: ReadCaller,
  ) {
    const { data, rules } = policyDocumentOf(tree);
    const ofSession = tree.session(caller.sessionId)?.identities ?? [];
    const identities = [...withoutReplacedToken(ofSession, caller.identities), ...caller.identities];
    this.view = { nowZxid: tree.appliedZxid, identities, policy: data, recipeZnodesZxid: tree.recipeZnodesZxid };
    this.principal = tree.callers.principalOf(caller);
    this.rules = rules;
  }

  /** Returns false if the caller may have lost a permission. A change that concerns only other users or their roles has no effect. */
  isCurrent(tree: Tree): boolean {
    const before = this.principal;
    const now = tree.callers.principalOf(this.caller);
    if (now === before || (now.isSuperuser && before.isSuperuser)) return true;
    return (
      now.isAdmitted === before.isAdmitted &&
      now.identities.length === before.identities.length &&
      now.identities.every((identity) => before.identities.includes(identity)) &&
      policyDocumentOf(tree).rules === this.rules
    );
  }
}

function policyDocumentOf(tree: Tree): PolicyDocument {
  const { policy } = tree.callers;
  if (policy === null) return NO_POLICY;
  let document = documents.get(policy);
  if (document === undefined) {
    const data = tree.currentValue(POLICY_PATH)?.data;
    const decoded = data === undefined ? null : decodePolicy(data);
    if (data === undefined || decoded === null || typeof decoded === 'string')
      throw new Error('the access policy in effect differs from its znode');
    document = { data, rules: JSON.stringify(decoded.rules) };
    documents.set(policy, document);
  }
  return document;
}
