/**
 * The templates of --format: Go's text/template, as proto/template implements it, with Docker's functions ("Format
 * command and log output"). A field that the object cannot have is an error, with a list of the existing fields. A
 * field without a value is empty, and printed as `<no value>`.
 */
import { swarmError } from '../../lib/errors.js';
import { evaluate } from '../../model/template/evaluate.js';
import { TemplateFault } from '../../model/template/fault.js';
import { BUILTINS, isList, show, text, type TemplateFunction, type Value } from '../../model/template/functions.js';
import { parse } from '../../model/template/parse.js';

export type Template = (value: object) => string;

const onText =
  (change: (value: string) => string): TemplateFunction =>
  ([value], at) =>
    change(text(value, at));

const FUNCTIONS: Readonly<Record<string, TemplateFunction>> = {
  ...BUILTINS,
  json: ([value = null]) => JSON.stringify(value),
  upper: onText((value) => value.toUpperCase()),
  lower: onText((value) => value.toLowerCase()),
  title: onText((value) => value.replace(/(?<!\S)\S/g, (letter) => letter.toUpperCase())),
  split: ([value, separator], at) => text(value, at).split(text(separator, at)),
  join: ([list, separator], at) => itemsOf(list).map(show).join(text(separator, at)),
  truncate: ([value, length], at) => text(value, at).slice(0, count(length, at)),
  /** Adds the given numbers of spaces before and after a text, unless the text is empty. */
  pad: ([value, before, behind], at) => {
    const padded = text(value, at);
    return padded === '' ? '' : ' '.repeat(count(before, at)) + padded + ' '.repeat(count(behind, at));
  },
};

/**
 * Throws INVALID_FIELD, and so does the template when it is executed. `methods` are called as `.Name`, with the object
 * as their first argument.
 */
export function parseTemplate(source: string, methods: Readonly<Record<string, TemplateFunction>> = {}): Template {
  const named = Object.entries(methods).map(([name, method]) => [`.${name}`, method] as const);
  const functions = { ...FUNCTIONS, ...Object.fromEntries(named) };
  const explained = <T>(run: () => T): T => {
    try {
      return run();
    } catch (error) {
      if (!(error instanceof TemplateFault)) throw error;
      throw invalid(source, `${error.message}, at ${error.place(source)}`, error);
    }
  };
  const nodes = explained(() => parse(withTabs(source), new Set(Object.keys(functions))));
  return (value) => {
    const root = value as Value;
    return explained(() =>
      evaluate(nodes, root, functions, (name, holder, at) => {
        if (holder !== root) return undefined;
        throw new TemplateFault(
          at,
          `no .${name}: use one of ${[...Object.keys(value), ...Object.keys(methods)].join(', ')}`,
        );
      }),
    );
  };
}

/** Expands the escapes for a tab and a line break outside of template actions. */
const withTabs = (source: string): string =>
  source.replaceAll(/(\{\{.*?\}\})|\\t|\\n/gs, (found, action?: string) => action ?? (found === '\\t' ? '\t' : '\n'));

const itemsOf = (list: Value): readonly Value[] => (isList(list) ? list : []);

function count(value: Value, at: number): number {
  if (typeof value === 'number' && value >= 0 && value <= PAD_MAX) return value;
  throw new TemplateFault(at, `a number from 0 to ${PAD_MAX} is expected`);
}
const PAD_MAX = 1000;

const invalid = (template: string, detail: string, cause: Error) =>
  swarmError('INVALID_FIELD', { field: '--format', value: template, expected: detail }, { cause });
