/** Finds product code that decides by the text of a message, so that rewording it would change behaviour. */
import * as ts from 'typescript/ast';
import type { Finding, ProjectFile } from './project.js';
import { isForTests, isGenerated, isTypeScript, getLineNumber, parse, walk } from './project.js';

/**
 * Tools, and the one file that knows the messages of older versions. lib/suggestion.ts recognizes its own suggestions,
 * which only decides which of two errors a user sees.
 */
const EXEMPT =
  /^((e2e|history|bench|scripts|sim|stackfiles\/examples)\/|(manager\/cluster\/migrations\/steps\/statuses|lib\/suggestion)\.ts$)/;

/** Names of variables and fields with text for people. */
const MESSAGE = /^(message|err|why|said|absence|notice|problem|warning|waits_for)$/;
const SEARCHES = new Set(['startsWith', 'endsWith', 'includes', 'match', 'search', 'split']);
const LOOKUPS = new Set(['test', 'exec', 'includes', 'has']);
const EQUALITIES = new Set([ts.SyntaxKind.EqualsEqualsEqualsToken, ts.SyntaxKind.ExclamationEqualsEqualsToken]);
const CONSTANT = /^[A-Z][A-Z\d_]+$/;

/** Texts of other programs, which have no codes for them, as our source spells them. */
const FOREIGN = new Set([
  // The engine
  '/: unavailable$/',
  "'error from registry: '",
  '/removal of container .* is already in progress/i',
  '/endpoint .* already exists in network/i',
  '/is not connected to/',
  "'page not found'",
  'NETWORK_CONFLICT_PATTERN',
  'CONTAINER_NAME_TAKEN',
  'NO_SOCKET_ERROR',
  'VERSION_ERROR',
  // The system, Node.js and LevelDB
  '/EADDRINUSE/',
  '/EADDRNOTAVAIL/',
  "'Address already in use'",
  "'ECONNREFUSED'",
  '/EACCES|EPERM/',
  '/ENOENT|ECONNREFUSED/',
  String.raw`/\bconnect E[A-Z]+/`,
  '/no space left/i',
  '/No space left on device|Disk quota exceeded/i',
  '/Too many open files/i',
  String.raw`/ at position (\d+)/`,
  '/^Corruption/',
  // Commander, which parses the command line
  String.raw`/unknown option '(--?[\w-]+)=(.*?)'/s`,
  "/unknown command '([a-z-]+)'/",
  '/too many arguments/',
  "/unknown option '(--?[a-z][a-z-]*)/",
]);

export function checkMessages(files: readonly ProjectFile[]): Finding[] {
  const findings: Finding[] = [];
  for (const file of files) {
    const { path } = file;
    if (!isTypeScript(path) || isGenerated(path) || isForTests(path) || EXEMPT.test(path)) continue;
    const source = parse(file);
    walk(source, (node) => {
      const text = findComparedText(node)?.getText(source);
      if (text === undefined || FOREIGN.has(text)) return;
      const advice = "use a code (model/reasons.ts), or list another program's text in scripts/tidy/messages.ts";
      findings.push({ path, line: getLineNumber(source, node), message: `compares a message with ${text}: ${advice}` });
    });
  }
  return findings;
}

/** Returns the fixed text or pattern with which the expression compares a message. */
function findComparedText(node: ts.Node): ts.Node | undefined {
  if (ts.isBinaryExpression(node) && EQUALITIES.has(node.operatorToken.kind)) {
    const { left, right } = node;
    return [left, right].some(isMessage) ? [left, right].find(isFixed) : undefined;
  }
  if (ts.isSwitchStatement(node)) return isMessage(node.expression) ? node.expression : undefined;
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const { expression: target, name } = node.expression;
  const [argument] = node.arguments;
  if (!argument) return undefined;
  if (name.text === 'split' && !/[a-z]{2}/i.test(argument.getText())) return undefined; // into lines or words
  // Only another message may be searched for, as when a line is left out that repeats one.
  if (SEARCHES.has(name.text) && isMessage(target)) return isMessage(argument) ? undefined : argument;
  return LOOKUPS.has(name.text) && isMessage(argument) && isFixed(target) ? target : undefined;
}

function isMessage(node: ts.Node): boolean {
  if (ts.isIdentifier(node)) return MESSAGE.test(node.text);
  if (ts.isPropertyAccessExpression(node)) return isMessage(node.name) || /\bprogress\??\.step$/.test(node.getText());
  return ts.isCallExpression(node) && ts.isIdentifier(node.expression) && node.expression.text === 'getErrorMessage';
}

/** The empty text is none: it says that there is no message. */
function isFixed(node: ts.Node): boolean {
  if (ts.isStringLiteralLikeNode(node)) return node.text !== '';
  if (ts.isIdentifier(node)) return CONSTANT.test(node.text);
  return ts.isRegularExpressionLiteral(node) || ts.isTemplateExpression(node) || ts.isArrayLiteralExpression(node);
}
