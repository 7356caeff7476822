/** The entry point of the `grovekeeper` package. */
export * from './client';
export * from './local-cluster';
