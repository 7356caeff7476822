/** Finds misspelled settings in the environment. Clients, scripts and Kubernetes use the prefix too, so only near misses count. */
import { environmentName, settings } from './settings';

/** Returns the name of a variable, and the flag that it nearly names, for each variable that is not a setting. */
export function misspelledVariables(names: readonly string[]): (readonly [name: string, flag: string])[] {
  const flags = [...settings.keys()];
  const known = flags.map(environmentName);
  return names
    .filter((name) => /^gr/i.test(name) && !known.includes(name))
    .flatMap((name) => {
      const flag = flags.find((each) => isNear(wordsOf(name), wordsOf(environmentName(each))));
      return flag === undefined ? [] : [[name, flag] as const];
    });
}

/** Omits a last word that is easily added or forgotten. */
function wordsOf(name: string): string[] {
  return name
    .toUpperCase()
    .replace(/_(MS|SECONDS|HOURS|BYTES|FILE|PATH|ENABLED?)$/, '')
    .split(/[-_.]/);
}

function isNear(one: string[], other: string[]): boolean {
  return isOneTypoApart(one.join(''), other.join('')) || one.sort().join() === other.sort().join();
}

/** A typo adds, omits or replaces a letter, or swaps two neighbors. Two typos often make another word, as in HTTP_HOST and HTTP_PORT. */
function isOneTypoApart(one: string, other: string): boolean {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  const isSameAfter = (skipped: number, otherSkipped: number): boolean => one.slice(at + skipped) === other.slice(at + otherSkipped);
  const isSwap = one[at] === other[at + 1] && one[at + 1] === other[at];
  return isSameAfter(1, 0) || isSameAfter(0, 1) || isSameAfter(1, 1) || (isSwap && isSameAfter(2, 2));
}
