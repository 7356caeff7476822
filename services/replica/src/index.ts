export { readConfiguration } from './configuration/configuration';
export type { Configuration, ConfigurationResult } from './configuration/configuration';
export { Replica } from './lifecycle';
export type { BoundPorts, ReplicaDeps } from './lifecycle';
export type { Stores } from './disk/stores';
