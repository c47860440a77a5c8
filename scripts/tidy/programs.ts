/** Finds product code that knows a program by its name, where it should read the table in lib/programs.ts. */
import * as ts from 'typescript/ast';
import { isErrorCode } from '../../lib/errors.js';
import { PROGRAMS, SERVER_KINDS, type KnownProgram } from '../../lib/programs.js';
import type { Finding, ProjectFile } from './project.js';
import { getLineNumber, isForTests, isGenerated, isTypeScript, parse, walk } from './project.js';

const EXEMPT = /^((e2e|history|bench|scripts|sim|site|stackfiles\/examples)\/|lib\/programs\.ts$)/;

/** Code that speaks the protocol of one program may name that program, and no other. */
const DRIVERS: Readonly<Record<string, RegExp>> = {
  // WAL archives, standbys, and what its official images declare
  PostgreSQL: /postgres|standby|^model\/image\/config/,
  // BGSAVE, and its options of persistence
  Redis: /redis/,
  // the replay of its log
  SQLite: /sqlite/,
  // the meaning of its labels
  Traefik: /traefik/,
};

function listWords(program: KnownProgram): string[] {
  const { name, images = [], dataVariable, markerFiles = [] } = program;
  const executables = SERVER_KINDS.find((kind) => kind === program)?.executables ?? [];
  return [name, ...images, ...executables, dataVariable, ...markerFiles].filter((word) => typeof word === 'string');
}

const PATTERNS = PROGRAMS.map((program) => ({
  name: program.name,
  pattern: new RegExp(
    `(?<![a-z])(${listWords(program)
      .map((word) => RegExp.escape(word))
      .join('|')})(?![a-z])`,
    'i',
  ),
}));

export function checkPrograms(files: readonly ProjectFile[]): Finding[] {
  const findings: Finding[] = [];
  for (const file of files) {
    const { path } = file;
    if (!isTypeScript(path) || isGenerated(path) || isForTests(path) || EXEMPT.test(path)) continue;
    const patterns = PATTERNS.filter(({ name }) => !DRIVERS[name]?.test(path));
    const source = parse(file);
    walk(source, (node) => {
      const text = findComparableText(node);
      const name = text && patterns.find(({ pattern }) => pattern.test(text))?.name;
      if (name && !isOwnName(node, text, source))
        findings.push({ path, line: getLineNumber(source, node), message: `names ${name}: read lib/programs.ts` });
    });
  }
  return findings;
}

/** Returns the text of a pattern or of a single term. Sentences for people may name programs. */
function findComparableText(node: ts.Node): string | undefined {
  if (ts.isRegularExpressionLiteral(node)) return node.text.replaceAll(/\\[a-z]/g, ' ').replaceAll('\\', '');
  if (!ts.isStringLiteral(node) && !ts.isNoSubstitutionTemplateLiteral(node)) return undefined;
  const { text } = node;
  return !text.includes(' ') || PROGRAMS.some(({ name }) => name === text) ? text : undefined;
}

/** Our own modules and codes, and the backup method `postgres`, may be named for a program. */
function isOwnName({ parent }: ts.Node, text: string, source: ts.SourceFile): boolean {
  if (/\.js$|^[a-z]+(_[a-z]+)+$/.test(text) || isErrorCode(text)) return true;
  return text === 'postgres' && /method/i.test(parent.parent.parent.getText(source));
}
