import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as ts from 'typescript/ast';
import { API } from 'typescript/sync';

/** One file of the project, with its path from the root. */
export interface ProjectFile {
  path: string;
  text: string;
}

/** A rule that a file breaks, and where. */
export interface Finding {
  path: string;
  line: number;
  message: string;
}

export const ROOT = join(import.meta.dirname, '../../..');

const TEXT_FILES = /\.(tsx?|js|css|html|json|proto|md|sh|yml|yaml|txt)$|(^|\/)(run|LICENSE)$/;
const PICTURES = /\.(png|svg)$/;

/** Returns every text file that is in git, or about to be. Pictures have no text, but pages link to them. */
export function projectFiles(): ProjectFile[] {
  const list = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', '-z'], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  return list
    .split('\0')
    .filter((path) => (TEXT_FILES.test(path) || PICTURES.test(path)) && existsSync(join(ROOT, path)))
    .map((path) => ({ path, text: PICTURES.test(path) ? '' : readFileSync(join(ROOT, path), 'utf8') }));
}

export const isGenerated = (path: string): boolean => path.startsWith('proto/gen/');
export const isTypeScript = (path: string): boolean => /\.tsx?$/.test(path);
export const getTopFolder = (path: string): string => path.split('/')[0] ?? '';

const trees = new WeakMap<ProjectFile, ts.SourceFile>();
/** The parser is a child process. It starts at the first use, and ends with this process. */
let compiler: API | undefined;

/** Parses each file once, for all checks. */
export function parse(file: ProjectFile): ts.SourceFile {
  return trees.getOrInsertComputed(file, ({ path, text }) => {
    compiler ??= new API({ cwd: ROOT });
    using retained = compiler.createSourceFile(path, text);
    return retained.sourceFile;
  });
}

export function getLineNumber(source: ts.SourceFile, node: ts.Node): number {
  return source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1;
}

/** Calls `visit` for every node of the file. */
export function walk(source: ts.SourceFile, visit: (node: ts.Node) => void): void {
  const enter = (node: ts.Node): void => {
    visit(node);
    node.forEachChild(enter);
  };
  enter(source);
}

/** Whether the file is a test, a suite of tests, or in a `testing` folder. */
export const isForTests = (path: string): boolean => /\.(test|suite|e2e)\.ts$|(^|\/)testing\//.test(path);
