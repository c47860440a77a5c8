/** Parses a stack file into YAML nodes, and explains syntax errors by their cause. */
import { Composer, isAlias, isCollection, isPair, isScalar, LineCounter } from 'yaml';
import type { Alias, CST, Document, Node, Tags, YAMLError } from 'yaml';
import { limits } from '../../lib/limits.js';
import type { SourcePosition, ProblemCollector, StackFile } from '../problems.js';
import { findUnusualSpace } from '../visible.js';
import { YamlLimitError, tokenizeYaml } from './tokens.js';

export interface YamlFile {
  text: string;
  /** The contents of the documents, which "---" separates. */
  contents: readonly unknown[];
  getPosition: (offset: number) => SourcePosition;
  /** The node that each alias stands for. An alias is missing if there is no such anchor before it. */
  anchored: ReadonlyMap<Alias, Node>;
}

/** Tags that change the value of an earlier file: `!reset` removes it, `!override` replaces it. */
export const mergeTags = ['reset', 'override'] as const;
export type MergeTag = (typeof mergeTags)[number];

const customTags: Tags = mergeTags.flatMap((name) => [
  { tag: `!${name}`, collection: 'map' as const },
  { tag: `!${name}`, collection: 'seq' as const },
  { tag: `!${name}`, resolve: (value: string) => value },
]);

/** Returns undefined if the file is not valid YAML, and adds the reasons to `problems`. */
export function readYaml({ name, text }: StackFile, problems: ProblemCollector): YamlFile | undefined {
  const lines = new LineCounter();
  const getPosition = (offset: number): SourcePosition => {
    const { line, col } = lines.linePos(offset);
    return { file: name, line: Math.max(line, 1), column: Math.max(col, 1) };
  };
  let tokens: CST.Token[];
  try {
    tokens = tokenizeYaml(text, lines);
  } catch (error) {
    if (!(error instanceof YamlLimitError)) throw error;
    return problems.add('LIMIT', getPosition(error.offset), error.message);
  }
  const tooDeepToken = findTooDeepToken(tokens);
  // The next steps are recursive, so a deeply nested file would exhaust the call stack.
  if (tooDeepToken)
    return problems.add('LIMIT', getPosition(tooDeepToken.offset), `nested deeper than ${limits.stack_file_depth_max}`);

  // Duplicate keys are detected later, in parse.ts. The library would compare each key with all others, which is
  // slower.
  const composer = new Composer({ customTags, prettyErrors: false, uniqueKeys: false });
  const documents = [...composer.compose(tokens, true, text.length)] as Document.Parsed[];
  const yamlErrors = documents.flatMap(({ errors, warnings }) => [...errors, ...warnings]);
  // Tabs as indentation, or a copied Markdown fence, cause all the other errors. So only that cause is reported.
  const rootCause = yamlErrors.find(
    ({ code, pos }) => code === 'TAB_AS_INDENT' || isFence(getLineAt(text, pos[0]).line),
  );
  for (const error of rootCause ? [rootCause] : yamlErrors) {
    const { offset, message } = explainSyntaxError(error, text);
    problems.add('YAML', getPosition(offset), message);
  }
  if (yamlErrors.length > 0) return undefined;
  const contents = documents.map((document) => document.contents);
  return { text, contents, getPosition, anchored: resolveAliases(contents) };
}

/** Returns the first value that is nested too deeply. */
function findTooDeepToken(tokens: readonly CST.Token[]): CST.Token | undefined {
  const find = (token: CST.Token | null | undefined, depth: number): CST.Token | undefined => {
    if (!token || depth > limits.stack_file_depth_max) return token ?? undefined;
    if (token.type === 'document') return find(token.value, depth);
    if (!('items' in token)) return undefined;
    for (const { key, value } of token.items) {
      const tooDeepToken = find(key, depth + 1) ?? find(value, depth + 1);
      if (tooDeepToken) return tooDeepToken;
    }
    return undefined;
  };
  for (const token of tokens) {
    const tooDeepToken = find(token, 0);
    if (tooDeepToken) return tooDeepToken;
  }
  return undefined;
}

/**
 * Resolves each alias to the last node with its anchor before it. As in Compose, that may be in an earlier document.
 */
function resolveAliases(contents: readonly unknown[]): Map<Alias, Node> {
  const anchors = new Map<string, Node>();
  const anchored = new Map<Alias, Node>();
  const visit = (node: unknown): void => {
    if (isAlias(node)) {
      const target = anchors.get(node.source);
      if (target) anchored.set(node, target);
    } else if (isPair(node)) {
      visit(node.key);
      visit(node.value);
    } else if (isScalar(node) || isCollection(node)) {
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
      if (isCollection(node)) for (const item of node.items) visit(item);
    }
  };
  for (const document of contents) visit(document);
  return anchored;
}

function getLineAt(text: string, offset: number): { start: number; line: string } {
  const start = offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;
  const end = text.indexOf('\n', offset);
  return { start, line: text.slice(start, end === -1 ? undefined : end) };
}

const isFence = (line: string): boolean => /^[ \t]*```/.test(line);

/** The library often reports a consequence of the mistake. If the line shows the cause, reports that instead. */
function explainSyntaxError({ pos: [offset], message }: YAMLError, text: string): { offset: number; message: string } {
  const { start, line } = getLineAt(text, offset);
  if (isFence(line)) {
    return { offset: start, message: '"```" marks code in Markdown, and is no part of the file: remove such lines' };
  }
  const space = findUnusualSpace(line);
  if (space) {
    return {
      offset: start + space.index,
      message: `${space.name} is here, which YAML does not treat as white space: write a plain space`,
    };
  }
  const [, before, key] = /^([ \t]*(?:- +)?)([\w.-]+):(?!\/\/)[^\s:]/.exec(line) ?? [];
  if (before !== undefined && key !== undefined) {
    return { offset: start + before.length, message: `a space is required between "${key}:" and its value` };
  }
  const [, prefix = '', indicator] = /^([ \t]*(?:- +)*(?:[\w.-]+: +)?)([@`]|\*(?=\S*[ \t]+[^\s#]))/.exec(line) ?? [];
  if (indicator !== undefined)
    return { offset: start + prefix.length, message: `a value that begins with "${indicator}" needs quotes` };
  return { offset, message: message.split('\n')[0] ?? message };
}
