import { isGenerated, type Finding, type ProjectFile } from './project.js';

const SOURCE = /\.(tsx?|proto|sh)$/;
const COMMENT = /^\s*(?:\/\*|\*|\/\/).*|\s\/\/ .*/;
const WORD = /[A-Za-z_]\w*/g;
/** A name or a path of names, such as `store.view`. One that begins or ends with "_" is only a part of names. */
const QUOTED_NAME = /`(#?[A-Za-z]\w*(?:\.#?[A-Za-z]\w*)*)(?<!_)(?:\(…?\))?`/g;

/** Checks that each name in backticks in a comment occurs in some code, since a rename leaves comments behind. */
export function checkCommentedNames(files: readonly ProjectFile[]): Finding[] {
  const words = new Set<string>();
  const mentions: { path: string; line: number; name: string }[] = [];
  for (const { path, text } of files.filter((file) => SOURCE.test(file.path)))
    for (const [index, line] of text.split('\n').entries()) {
      const comment = COMMENT.exec(line);
      for (const word of line.slice(0, comment?.index).match(WORD) ?? []) words.add(word);
      if (!comment || isGenerated(path)) continue;
      for (const [, name = ''] of comment[0].matchAll(QUOTED_NAME)) mentions.push({ path, line: index + 1, name });
    }
  return mentions
    .filter(({ name }) => name.match(WORD)?.some((word) => !words.has(word)))
    .map(({ path, line, name }) => ({
      path,
      line,
      message: `names ${name}, which no code has: correct it, or use double quotes if it is another program's`,
    }));
}
