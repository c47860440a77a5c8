/**
 * The templates of --format: our implementation of Go's text/template, with the functions that Docker documents in
 * "Format command and log output". An unknown top-level field is an error, which lists the existing fields. A known
 * field without a value is printed as `<no value>`.
 */
import { swarmError } from '../../lib/errors.js';
import { evaluateTemplate } from '../../model/template/evaluate.js';
import { TemplateError } from '../../model/template/error.js';
import {
  BUILTINS,
  isList,
  formatTemplateValue,
  requireString,
  type TemplateFunction,
  type TemplateValue,
} from '../../model/template/functions.js';
import { parseTemplateAst } from '../../model/template/parse.js';

export type FormatTemplate = (value: object) => string;

const toTextFunction =
  (change: (value: string) => string): TemplateFunction =>
  ([value], sourceOffset) =>
    change(requireString(value, sourceOffset));

const FUNCTIONS: Readonly<Record<string, TemplateFunction>> = {
  ...BUILTINS,
  json: ([value = null]) => JSON.stringify(value),
  upper: toTextFunction((value) => value.toUpperCase()),
  lower: toTextFunction((value) => value.toLowerCase()),
  title: toTextFunction((value) => value.replace(/(?<!\S)\S/g, (letter) => letter.toUpperCase())),
  split: ([value, separator], sourceOffset) =>
    requireString(value, sourceOffset).split(requireString(separator, sourceOffset)),
  join: ([list, separator], sourceOffset) =>
    toItems(list).map(formatTemplateValue).join(requireString(separator, sourceOffset)),
  truncate: ([value, length], sourceOffset) =>
    requireString(value, sourceOffset).slice(0, toCount(length, sourceOffset)),
  /** Adds the given numbers of spaces before and after a text, unless the text is empty. */
  pad: ([value, before, after], sourceOffset) => {
    const padded = requireString(value, sourceOffset);
    return padded === ''
      ? ''
      : ' '.repeat(toCount(before, sourceOffset)) + padded + ' '.repeat(toCount(after, sourceOffset));
  },
};

/**
 * Compiles a template. Throws INVALID_FIELD for a syntax error, and the returned function throws it for an error during
 * execution. `methods` are called as `.Name`, with the object as their first argument.
 */
export function parseTemplate(
  source: string,
  methods: Readonly<Record<string, TemplateFunction>> = {},
): FormatTemplate {
  const methodEntries = Object.entries(methods).map(([name, method]) => [`.${name}`, method] as const);
  const functions = { ...FUNCTIONS, ...Object.fromEntries(methodEntries) };
  const withTemplateError = <T>(run: () => T): T => {
    try {
      return run();
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      throw invalidFormatError(source, `${error.message}, at ${error.formatPosition(source)}`, error);
    }
  };
  const nodes = withTemplateError(() => parseTemplateAst(expandEscapes(source), new Set(Object.keys(functions))));
  return (value) => {
    const root = value as TemplateValue;
    return withTemplateError(() =>
      evaluateTemplate(nodes, root, functions, (name, parentObject, sourceOffset) => {
        if (parentObject !== root) return undefined;
        throw new TemplateError(
          sourceOffset,
          `no .${name}: use one of ${[...Object.keys(value), ...Object.keys(methods)].join(', ')}`,
        );
      }),
    );
  };
}

/** Expands the escapes for a tab and a line break outside of template actions. */
const expandEscapes = (source: string): string =>
  source.replaceAll(/(\{\{.*?\}\})|\\t|\\n/gs, (match, action?: string) => action ?? (match === '\\t' ? '\t' : '\n'));

const toItems = (list: TemplateValue): readonly TemplateValue[] => (isList(list) ? list : []);

function toCount(value: TemplateValue, sourceOffset: number): number {
  if (typeof value === 'number' && value >= 0 && value <= PAD_MAX) return value;
  throw new TemplateError(sourceOffset, `a number from 0 to ${PAD_MAX} is expected`);
}
const PAD_MAX = 1000;

const invalidFormatError = (template: string, detail: string, cause: Error) =>
  swarmError('INVALID_FIELD', { field: '--format', value: template, expected: detail }, { cause });
