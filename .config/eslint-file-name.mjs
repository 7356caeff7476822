/** ESLint rule: file names are kebab-case and contain no generic word such as "utils". */
import { basename } from 'node:path';

const kebabCase = /^[a-z0-9]+(-[a-z0-9]+)*(\.[a-z0-9]+(-[a-z0-9]+)*)*$/;
const emptyWords = new Set(['util', 'utils', 'helper', 'helpers', 'manager', 'common', 'misc', 'shared']);

/** Returns the problem with a file name, or null if it is valid. */
export function faultOfFileName(path) {
  const name = basename(path);
  if (!kebabCase.test(name)) return `"${name}" is not kebab-case.`;
  const word = name.split(/[.-]/).find((part) => emptyWords.has(part));
  return word === undefined ? null : `"${name}" contains the generic word "${word}": name the file after its purpose.`;
}

export default {
  meta: { type: 'suggestion', schema: [] },
  create(context) {
    return {
      Program(node) {
        const fault = faultOfFileName(context.filename);
        if (fault !== null) context.report({ node, message: fault });
      },
    };
  },
};
