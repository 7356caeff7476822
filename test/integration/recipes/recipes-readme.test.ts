import { Recipes } from '@grove/typescript/recipes';
import { readExamples } from '../../docs/examples';

// This test checks only that the examples exist. test/docs/examples.test.ts runs them.
test('the recipes guide has a runnable example for every recipe', () => {
  const examples = readExamples('docs/guides/recipes.md').filter(({ skipReason }) => skipReason === null);
  const code = examples.map((example) => example.code).join('');
  const members = Object.getOwnPropertyNames(Recipes.prototype);
  // `cacheZnode` is internal to the command line.
  const recipes = members.filter((name) => !['constructor', 'client', 'hold', 'campaign', 'onEvent', 'cacheZnode', 'state'].includes(name));
  expect(recipes.filter((name) => !code.includes(`grove.${name}(`))).toEqual([]);
});
