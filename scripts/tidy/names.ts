import * as ts from 'typescript/ast';
import type { Finding, ProjectFile } from './project.js';
import { isForTests, isGenerated, isTypeScript, getLineNumber, parse } from './project.js';

const NOT_PRODUCT = /^(e2e|sim|history|bench|scripts|site)\//;

/** Suffixes that hide whether a function looks up, parses or computes its result. */
const VAGUE_SUFFIX = /[a-z0-9]Of$/;
/** Parser combinators, which have these names in other libraries too. */
const COMBINATORS = new Set(['listOf', 'mapOf', 'oneOf']);

/** Checks that a search for the name of an exported type finds one definition, and that functions say what they do. */
export function checkNames(files: readonly ProjectFile[]): Finding[] {
  const declarations = files.filter(({ path }) => isProductSource(path)).flatMap(listDeclarations);
  const types = declarations.filter(({ kind }) => kind === 'exported type');
  const duplicates = [...Map.groupBy(types, ({ name }) => name).values()].flatMap(([first, ...others]) =>
    others.map(({ path, line, name }) => ({
      path,
      line,
      message: `exports the type ${name}, as ${first?.path ?? ''} does: give one of them a more specific name`,
    })),
  );
  const vague = declarations
    .filter(({ kind, name }) => kind === 'function' && VAGUE_SUFFIX.test(name) && !COMBINATORS.has(name))
    .map(({ path, line, name }) => ({ path, line, message: `${name} ends in "Of": begin with a verb instead` }));
  return [...duplicates, ...vague];
}

interface Declaration {
  kind: 'exported type' | 'function';
  name: string;
  path: string;
  line: number;
}

const isProductSource = (path: string): boolean =>
  isTypeScript(path) && !isGenerated(path) && !isForTests(path) && !NOT_PRODUCT.test(path);

/** Returns the exported types and the top-level functions of a file. */
function listDeclarations(file: ProjectFile): Declaration[] {
  const source = parse(file);
  return source.statements
    .flatMap((node): readonly ts.Node[] => (ts.isVariableStatement(node) ? node.declarationList.declarations : [node]))
    .flatMap((node) => {
      const kind = classify(node);
      const name = kind && ts.getNameOfDeclaration(node as ts.Declaration)?.getText(source);
      return kind && name ? [{ kind, name, path: file.path, line: getLineNumber(source, node) }] : [];
    });
}

function classify(node: ts.Node): Declaration['kind'] | undefined {
  if (ts.isFunctionDeclaration(node)) return 'function';
  if (ts.isVariableDeclaration(node) && node.initializer && ts.isArrowFunction(node.initializer)) return 'function';
  const isType = ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node) || ts.isClassDeclaration(node);
  return isType && ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export ? 'exported type' : undefined;
}
