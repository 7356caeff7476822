import type * as RecipesPackage from '@grove/typescript/recipes';

/** Imports the recipes package on demand, so that subcommands that do not need it start faster. */
export const recipesPackage = (): Promise<typeof RecipesPackage> => import('@grove/typescript/recipes');
