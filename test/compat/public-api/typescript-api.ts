import { join } from 'node:path';
import ts from 'typescript';

/** One step from a type to a part of it, such as `.name`, and the type of that part. */
type Step = readonly [step: string, type: ts.Type];

/**
 * The documented TypeScript API of a checkout, as the compiler sees it. Like docs/reference/typescript-api.md, it omits whatever is private,
 * protected or `@internal`. A member is written as an export, `value NAME` or `type NAME`, followed by steps that are separated by spaces:
 *
 * - `.name`: a property or method
 * - `()` and `new()`: the result of a call; `(N)` and `new(N)`: its parameter number N
 * - `<N>`: type argument number N of a type from elsewhere, such as an array or a promise
 * - `="text"`: a string in a union
 */
export class TypeScriptApi {
  private readonly checker: ts.TypeChecker;
  private readonly exports = new Map<string, ts.Type>();

  constructor(checkout: string) {
    const entry = join(checkout, '.config', 'scripts', 'library', 'grove.ts');
    const program = ts.createProgram([entry], {
      target: ts.ScriptTarget.ES2022,
      lib: ['lib.es2022.d.ts'],
      module: ts.ModuleKind.Preserve,
      strict: true,
      types: ['node'],
      typeRoots: [join(checkout, 'node_modules', '@types')],
    });
    this.checker = program.getTypeChecker();
    const file = program.getSourceFile(entry);
    const module = file && this.checker.getSymbolAtLocation(file);
    if (module === undefined) throw new Error(`${entry} is not a module`);
    for (const symbol of this.checker.getExportsOfModule(module)) this.addExport(symbol);
  }

  /** Returns all members, sorted. The members of a named type appear once: under its export, or else where it is first reachable. */
  list(): string[] {
    const listed = new Set(this.exports.values());
    const members = new Set<string>();
    const queue: (readonly [string, ts.Type, boolean])[] = [...this.exports].map(([name, type]) => [name, type, true]);
    for (const [member, type, isExport] of queue) {
      members.add(member);
      if (!isExport && listed.has(type)) continue;
      listed.add(type);
      const expands = (part: ts.Type): boolean => part === type || !listed.has(part);
      for (const [step, next] of this.stepsOf(type, expands)) queue.push([`${member} ${step}`, next, false]);
    }
    const sorted = [...members].sort();
    return sorted.filter((member, n) => sorted[n + 1]?.startsWith(`${member} `) !== true);
  }

  /** Returns true if the member exists, however the types on the way to it are named. */
  has(member: string): boolean {
    const [kind, name, ...steps] = member.match(/="[^"]*"|\S+/g) ?? [];
    let types = [this.exports.get(`${kind} ${name}`)].filter((type) => type !== undefined);
    for (const stepName of steps) {
      types = types.flatMap((type) => this.stepsOf(type, () => true)).flatMap(([step, next]) => (step === stepName ? [next] : []));
    }
    return types.length > 0;
  }

  private addExport(exported: ts.Symbol): void {
    const { checker } = this;
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    if (symbol.declarations?.some(isPublic) === false) return;
    const isTypeOnly = exported.declarations?.some(ts.isTypeOnlyExportDeclaration) === true;
    if (symbol.flags & ts.SymbolFlags.Type) this.exports.set(`type ${exported.name}`, checker.getDeclaredTypeOfSymbol(symbol));
    if (symbol.flags & ts.SymbolFlags.Value && !isTypeOnly) this.exports.set(`value ${exported.name}`, checker.getTypeOfSymbol(symbol));
  }

  /** Returns the steps from a type. A union has the steps of each alternative that `expands` accepts. */
  private stepsOf(type: ts.Type, expands: (part: ts.Type) => boolean): Step[] {
    const { checker } = this;
    if (type.isStringLiteral()) return [[`="${type.value}"`, checker.getNeverType()]];
    if (type.isUnionOrIntersection()) {
      return type.types.flatMap((part) => (part.isStringLiteral() || expands(part) ? this.stepsOf(part, expands) : []));
    }
    if (!(type.flags & ts.TypeFlags.Object)) return [];
    const isReference = (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference;
    if (isReference && !isOwn(type.getSymbol())) {
      return checker.getTypeArguments(type as ts.TypeReference).map((argument, n) => [`<${n}>`, argument]);
    }
    const call = (prefix: string, signature: ts.Signature): Step[] =>
      isPublic(signature.declaration)
        ? [
            [`${prefix}()`, signature.getReturnType()],
            ...signature.parameters.map((parameter, n): Step => [`${prefix}(${n})`, checker.getTypeOfSymbol(parameter)]),
          ]
        : [];
    return [
      ...type
        .getProperties()
        .filter((property) => isOwn(property) && isPublic(property.valueDeclaration))
        .map((property): Step => [`.${property.name.replace(/^__(@\w+)@\d+$/, '$1')}`, checker.getTypeOfSymbol(property)]),
      ...type.getCallSignatures().flatMap((signature) => call('', signature)),
      ...type.getConstructSignatures().flatMap((signature) => call('new', signature)),
    ];
  }
}

/** Returns true if Grove declares the symbol, as opposed to the language or a dependency. */
function isOwn(symbol: ts.Symbol | undefined): boolean {
  return symbol?.declarations?.some((declaration) => !declaration.getSourceFile().fileName.includes('/node_modules/')) === true;
}

function isPublic(declaration: ts.Declaration | undefined): boolean {
  if (declaration === undefined) return true;
  const name = ts.getNameOfDeclaration(declaration);
  return (
    !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier) &&
    !(name !== undefined && ts.isPrivateIdentifier(name)) &&
    !ts.getJSDocTags(declaration).some(({ tagName }) => tagName.text === 'internal')
  );
}
