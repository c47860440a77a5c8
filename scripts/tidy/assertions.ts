import * as ts from 'typescript/ast';
import { isTypeScript, getLineNumber, parse, walk, type Finding, type ProjectFile } from './project.js';

const MESSAGE = 'passes for an empty list: use assertEvery (lib/testing/every.ts)';
const ASSERTS = /^assert(\.(ok|equal))?$/;

/** Finds assertions of `list.every(...)`. */
export function checkAssertions(files: readonly ProjectFile[]): Finding[] {
  const findings: Finding[] = [];
  for (const file of files) {
    if (!isTypeScript(file.path) || !file.text.includes('node:assert') || !file.text.includes('.every(')) continue;
    const source = parse(file);
    walk(source, (node) => {
      if (!ts.isCallExpression(node) || !ASSERTS.test(node.expression.getText(source))) return;
      const [claim] = node.arguments;
      if (claim && claimsEvery(claim))
        findings.push({ path: file.path, line: getLineNumber(source, node), message: MESSAGE });
    });
  }
  return findings;
}

function claimsEvery(claim: ts.Expression): boolean {
  if (ts.isParenthesizedExpression(claim)) return claimsEvery(claim.expression);
  if (ts.isBinaryExpression(claim)) return claimsEvery(claim.left) || claimsEvery(claim.right);
  return (
    ts.isCallExpression(claim) &&
    ts.isPropertyAccessExpression(claim.expression) &&
    claim.expression.name.text === 'every'
  );
}
