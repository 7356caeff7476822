/** The exports that both npm packages have. In this repository's examples, `grovekeeper` resolves to this file. */
export * from '@grove/typescript';
export * from '@grove/typescript/recipes';
