/** Znode messages in proto3 JSON: default values may be present or omitted, and 64-bit integers are strings. */

export interface Stat {
  readonly czxid?: string;
  readonly mzxid?: string;
  readonly pzxid?: string;
  readonly ctimeMs?: string;
  readonly mtimeMs?: string;
  readonly version?: number;
  readonly cversion?: number;
  readonly aversion?: number;
  readonly kind?: string;
  readonly ownerSessionId?: string;
  readonly ttlMs?: string;
  readonly dataLength?: number;
  readonly numChildren?: number;
}

export interface Znode {
  readonly data?: string;
  readonly noData?: boolean;
  readonly stat?: Stat;
  readonly zxid?: string;
}

export interface Acl {
  readonly rights?: number;
  readonly identity?: { readonly scheme?: string; readonly id?: string };
  readonly noRights?: boolean;
}

export interface ChildrenPage {
  readonly children?: readonly string[];
  readonly entries?: readonly { readonly name: string; readonly stat?: Stat }[];
  readonly stat?: Stat;
  readonly nextPageToken?: string;
  readonly zxid?: string;
}

export function isEphemeral(stat: Stat): boolean {
  return stat.kind === 'NODE_KIND_EPHEMERAL';
}
