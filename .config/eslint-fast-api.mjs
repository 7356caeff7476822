// @ts-check
/** ESLint rule: no call of a function that can abort the process. See packages/typescript/DESIGN.md, "Fast API calls". */
import ts from 'typescript';

/** The functions that Node.js implements with a V8 fast API call that allocates and returns a value, with what to use instead. */
const remedies = [
  { use: 'the methods of Uint8Array', names: /^Buffer\.(copy|compare|equals|includes|indexOf|lastIndexOf)$|^BufferConstructor\.compare$/ },
  { use: 'TextEncoder', names: /^Buffer\.write$|^BufferConstructor\.(byteLength|from)$/ },
  { use: 'URL.parse', names: /\.canParse$/ },
  { use: 'an implementation in JavaScript', names: /\.(isAscii|isUtf8|crc32c?|timingSafeEqual)$/ },
];

/** @type {import('eslint').Rule.RuleModule} */
export default {
  meta: { type: 'problem', schema: [] },
  create(context) {
    const { program, esTreeNodeToTSNodeMap } = context.sourceCode.parserServices;
    /** @type {ts.TypeChecker} */
    const checker = program.getTypeChecker();
    /** @type {(call: ts.CallExpression) => boolean} */
    const encodesText = ({ arguments: [value, encoding] }) => {
      const type = value && checker.getBaseTypeOfLiteralType(checker.getTypeAtLocation(value));
      const mayBeText = type !== undefined && checker.isTypeAssignableTo(checker.getStringType(), type);
      return mayBeText && !/^'(base64|base64url|hex)'$/.test(encoding?.getText() ?? '');
    };
    return {
      CallExpression(node) {
        /** @type {ts.CallExpression} */
        const call = esTreeNodeToTSNodeMap.get(node);
        const declaration = checker.getResolvedSignature(call)?.declaration;
        if (declaration === undefined || !declaration.getSourceFile().isDeclarationFile) return;
        const owner = ts.isInterfaceDeclaration(declaration.parent) ? declaration.parent.name.text : '';
        const name = `${owner}.${ts.getNameOfDeclaration(declaration)?.getText()}`;
        const remedy = remedies.find(({ names }) => names.test(name));
        if (remedy === undefined || (name === 'BufferConstructor.from' && !encodesText(call))) return;
        context.report({ node, message: `${call.expression.getText()} can abort the application's process; use ${remedy.use}.` });
      },
    };
  },
};
