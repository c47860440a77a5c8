import * as ts from 'typescript/ast';
import { getLineNumber, isForTests, isTypeScript, parse, walk, type Finding, type ProjectFile } from './project.js';

const [TABLE, FACTORY, PRINTER] = ['model/warnings/table.ts', 'model/warnings/warning.ts', 'cli/render/warning.ts'];

/**
 * Checks that warnings and the rows of their reasons match one to one. The type `Warning` makes a warning name a row,
 * but would let it borrow the reason of another one.
 */
export function checkWarnings(files: readonly ProjectFile[], codes: readonly string[]): Finding[] {
  const findings: Finding[] = [];
  const unused = new Set(codes);
  for (const file of files) {
    const { path, text } = file;
    if (!isTypeScript(path) || isForTests(path) || path === FACTORY) continue;
    if (path.startsWith('cli/') && path !== PRINTER && /['"`]Warning: /.test(text))
      findings.push({ path, line: 1, message: `a text is printed as a warning without a reason: use ${PRINTER}` });
    if (!text.includes('warning.js')) continue;
    const source = parse(file);
    walk(source, (node) => {
      const report = (message: string) => findings.push({ path, line: getLineNumber(source, node), message });
      if (ts.isAsExpression(node) && /\bWarning\b/.test(node.type.getText(source)))
        report('a cast makes a warning without a reason: use createWarning');
      if (!ts.isCallExpression(node) || node.expression.getText(source) !== 'createWarning') return;
      const [code] = node.arguments;
      if (!code || !ts.isStringLiteral(code)) report('write the code of a warning as a literal');
      else if (!codes.includes(code.text)) report(`the warning ${code.text} has no row in ${TABLE}`);
      else if (!unused.delete(code.text)) report(`another warning has the row ${code.text}: give this one its own`);
    });
  }
  return [
    ...findings,
    ...[...unused].map((code) => ({ path: TABLE, line: 1, message: `no warning has the row ${code}` })),
  ];
}
