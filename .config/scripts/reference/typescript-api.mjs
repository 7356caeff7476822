import { declarationsOf } from '../library/declarations.mjs';
import { code, codeBlock, page, prose } from './markdown.mjs';

/** The parts of the `grovekeeper` package, by section title. */
const ENTRIES = {
  Client: 'packages/typescript/src/index.ts',
  Recipes: 'packages/typescript/src/recipes/index.ts',
  'Local clusters for tests': '.config/scripts/library/local-cluster.ts',
};

export async function typescriptApiPage(load) {
  const ts = load('typescript');
  const texts = await declarationsOf(Object.values(ENTRIES));
  const files = new Map(texts.map((text, n) => [`${n}.d.ts`, ts.createSourceFile(`${n}.d.ts`, text, ts.ScriptTarget.Latest, true)]));
  const options = { types: [], noLib: true, noResolve: true };
  const host = { ...ts.createCompilerHost(options), getSourceFile: (name) => files.get(name) };
  const checker = ts.createProgram([...files.keys()], options, host).getTypeChecker();
  const printer = ts.createPrinter({ removeComments: true });

  const isPublic = (node) =>
    !(ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier) &&
    !ts.getJSDocTags(node).some(({ tagName }) => tagName.text === 'internal');
  const signatureOf = (node) =>
    printer
      .printNode(ts.EmitHint.Unspecified, node, node.getSourceFile())
      .replace(/^(export )?(declare )?|readonly (?=\w+\??:)|(?<=\w)\$\d+|;$/g, '');
  const commentOf = (node) => {
    const text = ts.getJSDocCommentsAndTags(node).at(-1)?.getText() ?? '';
    return prose(
      text
        .slice('/**'.length, -'*/'.length)
        .replace(/^[ \t]*\* ?/gm, '')
        .replace(/\{@link ([^}]+)\}/g, '`$1`')
        .replace(/@(\w)(\w+)/g, labelOfTag),
    ).trim();
  };
  const memberOf = (node) => {
    const comment = commentOf(node).replace(/\s*\n\s*/g, ' ');
    return `- ${code(signatureOf(node).replace(/\s+/g, ' '))}${comment === '' ? '' : `  \n  ${comment}`}`;
  };
  const describe = (node) => {
    if (!ts.isClassDeclaration(node) && !ts.isInterfaceDeclaration(node)) return [codeBlock('ts', signatureOf(node)), commentOf(node)];
    const bases = node.heritageClauses?.flatMap(({ types }) => types.map((type) => code(type.getText()))) ?? [];
    const members = node.members.filter(isPublic).map(memberOf);
    return [commentOf(node), bases.length === 0 ? '' : `Extends ${bases.join(', ')}.`, members.join('\n')];
  };

  const sections = Object.keys(ENTRIES).flatMap((title, n) => {
    const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(files.get(`${n}.d.ts`)));
    const entries = exported
      .sort((one, other) => (one.name.toLowerCase() < other.name.toLowerCase() ? -1 : 1))
      .flatMap((symbol) => {
        const { declarations } = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
        const parts = declarations.filter(isPublic).flatMap(describe);
        return parts.length === 0 ? [] : [`### ${code(symbol.name)}`, ...parts.filter((part) => part !== '')];
      });
    return [`## ${title}`, ...entries];
  });
  return page(
    'TypeScript API',
    'These are the exports of `grovekeeper`. Start with the guides to the [client](../guides/typescript.md) and the [recipes](../guides/recipes.md).',
    sections,
  );
}

/** Turns `@throws` into `Throws:`, and so on. Leaves package names such as `@grpc/grpc-js` unchanged. */
function labelOfTag(tag, first, otherLetters) {
  return ['@throws', '@returns', '@param', '@default', '@example', '@see'].includes(tag) ? `${first.toUpperCase()}${otherLetters}:` : tag;
}
