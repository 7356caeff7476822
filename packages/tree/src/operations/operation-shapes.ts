import { OperationField, operationTable, unaryKinds, type OperationSpec, type OperationType } from '@grove/wire';
import { CHECK_FIELD, CHECK_NOT_EXISTS_FIELD, SLOT_BY_NAME, Slot } from './operation';

/** Field layouts of the operation messages, limited to the fields that the state machine reads. */

/** The `Slot` into which each field of a message is decoded, indexed by field number. */
export type Shape = readonly number[];

function shapeOf(type: OperationType): Shape {
  const { parts: _parts, ...request }: OperationSpec['request'] = operationTable[type].request;
  const slots: Readonly<Record<string, number>> = SLOT_BY_NAME;
  const shape: number[] = [];
  for (const [name, [number]] of Object.entries(request)) {
    const slot = slots[name];
    if (slot === undefined) throw new Error(`field ${name} of ${type} has no slot; add it to Slot, Operation and OperationDecoder`);
    while (shape.length <= number) shape.push(Slot.none);
    shape[number] = slot;
  }
  return shape;
}

/**
 * Field layouts of the operations that the state machine decodes. Of the stream-only operations, it decodes only close. The layouts of
 * multi and multiRead are empty, because their parts have their own layouts.
 */
export const SHAPES = new Map<number, Shape>([...unaryKinds, 'close' as const].map((type) => [OperationField[type], shapeOf(type)]));

export interface PartShape {
  readonly field: number;
  readonly shape: Shape;
}

const part = (type: OperationType): PartShape => ({ field: OperationField[type], shape: shapeOf(type) });

/** Layouts of MultiPart and MultiReadPart, indexed by oneof field number. */
export const MULTI_PARTS: readonly (PartShape | undefined)[] = [
  undefined,
  part('create'),
  part('delete'),
  part('setData'),
  { field: CHECK_FIELD, shape: [Slot.none, Slot.path, Slot.version, Slot.expectedAversion, Slot.expectedCzxid] },
  { field: CHECK_NOT_EXISTS_FIELD, shape: [Slot.none, Slot.path] },
  part('getData'),
  part('getChildren'),
  part('exists'),
];
export const MULTI_READ_PARTS: readonly (PartShape | undefined)[] = [undefined, part('getData'), part('getChildren'), part('exists')];
