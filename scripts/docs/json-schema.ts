/**
 * The JSON Schema of stack files, from the forms of their readers. It uses draft 7, which editors support best.
 * `doNotSuggest`, `errorMessage` and `patternErrorMessage` are for editors, and other validators ignore them.
 */
import { listAlternatives, either, empty, scalar } from '../../stackfiles/schema/form.js';
import type { FieldForm, ValueForm, RecordForm, ScalarForm } from '../../stackfiles/schema/form.js';
import { sentence } from './stack-keys.js';

type Schema = Record<string, unknown>;

/** The keywords for some types of values. Values of other types are not checked by them. */
interface Part {
  types: string[];
  keywords?: Schema;
}

/** An editor sees a file before its variables are replaced. */
const VARIABLE = String.raw`\$[{A-Za-z_]`;

/** A key without a value is the same as no key. */
const nothing = either(empty, scalar([], { pattern: /^$/ }));

export function jsonSchema(file: RecordForm): Schema {
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    $comment: '`npm run docs` makes this file from stackfiles/schema/.',
    title: 'Stack file of swarm-ts',
    ...buildSchema(file),
  };
}

/**
 * The choices of a form differ in their types. So they fit into one schema, which gives clearer errors than
 * `formatAlternatives`.
 */
function buildSchema(form: ValueForm): Schema {
  const choices = listAlternatives(form);
  const known = choices.filter(({ kind }) => kind === 'record');
  // Editors still suggest the keys of the record.
  if (choices.some(({ kind }) => kind === 'anything'))
    return known.length > 0 ? { anyOf: [...known.map(buildSchema), {}] } : {};
  const scalars = choices.filter((choice) => choice.kind === 'scalar');
  const parts = [textPart(scalars), numberPart(scalars), ...choices.map(otherPart)].filter(
    (part) => part !== undefined,
  );
  const type = [...new Set(parts.flatMap(({ types }) => types))];
  return parts.reduce<Schema>((schema, { keywords }) => ({ ...schema, ...keywords }), { type });
}

function textPart(scalars: readonly ScalarForm[]): Part | undefined {
  if (scalars.length === 0) return undefined;
  const patterns = scalars.flatMap(({ pattern }) => pattern?.source ?? []);
  if (patterns.length < scalars.length) return { types: ['string'] };
  const expected = [...new Set(scalars.flatMap(({ shown }) => shown))];
  if (expected.length === 0) return { types: ['string'], keywords: { maxLength: 0 } };
  const words = scalars.flatMap(({ shown, booleans, numbers }) =>
    typeof shown === 'string' || booleans || numbers ? [] : shown,
  );
  const keywords = {
    pattern: [...patterns, VARIABLE].join('|'),
    patternErrorMessage: `Expected: ${expected.join(', ')}`,
    // Editors suggest the values of an enum. The pattern decides.
    ...(words.length > 0 && { anyOf: [{ enum: words }, {}] }),
  };
  return { types: ['string'], keywords };
}

function numberPart(scalars: readonly ScalarForm[]): Part | undefined {
  const ranges = scalars.flatMap(({ numbers }) => numbers ?? []);
  if (ranges.length === 0) return undefined;
  const minimum = Math.min(...ranges.map((range) => range.minimum ?? -Infinity));
  const maximum = Math.max(...ranges.map((range) => range.maximum ?? Infinity));
  return {
    types: [ranges.every(({ whole }) => whole) ? 'integer' : 'number'],
    keywords: { ...(Number.isFinite(minimum) && { minimum }), ...(Number.isFinite(maximum) && { maximum }) },
  };
}

function otherPart(form: ValueForm): Part | undefined {
  if (form.kind === 'empty') return { types: ['null'] };
  if (form.kind === 'scalar' && form.booleans) return { types: ['boolean'] };
  if (form.kind === 'list') return { types: ['array'], keywords: { items: buildSchema(form.item) } };
  if (form.kind === 'record') return { types: ['object'], keywords: recordKeywords(form) };
  if (form.kind !== 'map') return undefined;
  const names = form.keys && { propertyNames: { pattern: form.keys.source } };
  return { types: ['object'], keywords: { ...names, additionalProperties: buildSchema(form.value) } };
}

function recordKeywords({ fields }: RecordForm): Schema {
  const entries = Object.entries(fields);
  const required = entries.filter(([, field]) => field.isRequired).map(([key]) => key);
  return {
    properties: Object.fromEntries(entries.map(([key, field]) => [key, fieldSchema(field)])),
    ...(required.length > 0 && { required }),
    patternProperties: { '^x-': {} },
    additionalProperties: false,
  };
}

function fieldSchema({ form, description: about, isIgnored }: FieldForm): Schema {
  const schema = buildSchema(either(form, nothing));
  if (isIgnored) return { description: `Ignored. ${sentence(about)}`, doNotSuggest: true, ...schema };
  if (form.kind !== 'refused') return { description: about, ...schema };
  const description = `Refused. ${sentence(about)}`;
  return { description, errorMessage: description, doNotSuggest: true, enum: [null, ''] };
}
