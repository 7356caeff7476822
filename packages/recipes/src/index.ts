export { RecipeService } from './recipe-service';
export type { Failure, RecipeServiceEngine, RecipeServicePorts, Result, CallerAuth } from './ports';
export * from './hold-messages';
