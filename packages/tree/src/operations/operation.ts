import { OperationField } from '@grove/wire';

/** Field numbers of the check operations, which can appear only inside a multi. */
export const CHECK_FIELD = 4;
export const CHECK_NOT_EXISTS_FIELD = 5;

export function isRead(field: number): boolean {
  return field >= OperationField.exists;
}
