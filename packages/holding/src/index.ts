export { RecipeService } from './holding';
export type { Failure, RecipeServiceEngine, RecipeServicePorts, Result, CallerAuth } from './ports';
