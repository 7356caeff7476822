// @ts-check
/** ESLint rule: use the current language where it is shorter. */

/** @type {import('eslint').Rule.RuleModule} */
export default {
  meta: { type: 'suggestion', schema: [], fixable: 'code' },
  create(context) {
    const { sourceCode } = context;
    const { program, getTypeAtLocation: typeOf } = sourceCode.parserServices;
    const text = (/** @type {import('estree').Node} */ node) => sourceCode.getText(node);
    /** @type {(message: string) => (node: import('estree').Node) => void} */
    const report = (message) => (node) => context.report({ node, message });
    return {
      /** @param {any} node */
      'CallExpression > MemberExpression[property.name=/^(sort|reverse)$/][object.elements.length=1]'(node) {
        const { type, argument } = node.object.elements[0];
        if (type !== 'SpreadElement' || !program.getTypeChecker().isArrayType(typeOf(argument))) return;
        const method = node.property.name === 'sort' ? 'toSorted' : 'toReversed';
        context.report({ node, message: `Use ${method}.`, fix: (fixer) => fixer.replaceText(node, `(${text(argument)}).${method}`) });
      },
      /** @param {any} node */
      'VariableDeclaration + TryStatement:last-child[handler=null][finalizer.body.length=1]'(node) {
        const declaration = node.parent.body?.at(-2);
        const { id } = declaration.declarations[0];
        if (declaration.kind !== 'const' || text(node.finalizer.body[0]) !== `await ${id.name}.close();`) return;
        if (
          !typeOf(id)
            .getProperties()
            .some((/** @type {{ name: string }} */ { name }) => name.startsWith('__@asyncDispose'))
        )
          return;
        const replacement = `await using${text(declaration).slice('const'.length)}${text(node.block).slice(1, -1).trimEnd()}`;
        const fix = (/** @type {import('eslint').Rule.RuleFixer} */ fixer) =>
          fixer.replaceTextRange([declaration.range[0], node.range[1]], replacement);
        context.report({ node, message: 'Use `await using`.', fix });
      },
      'VariableDeclaration[kind="let"] + VariableDeclaration NewExpression[callee.name="Promise"] > * > AssignmentExpression[left.type="Identifier"][right.name="resolve"]':
        report('Use Promise.withResolvers.'),
      'IfStatement[alternate.expression.callee.property.name="push"] > .consequent > CallExpression[callee.property.name="set"][arguments.1.type="ArrayExpression"]':
        report('Use Map#getOrInsert or Map.groupBy.'),
    };
  },
};
