import type { Json } from '@grove/wire';

export function isEphemeral(stat: Json.Stat | undefined): boolean {
  return stat?.kind === 'NODE_KIND_EPHEMERAL';
}
