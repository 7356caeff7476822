import type * as RecipesPackage from '@grove/recipes';

/** Loaded lazily so that other subcommands start faster. */
export const recipesPackage = (): Promise<typeof RecipesPackage> => import('@grove/recipes');
