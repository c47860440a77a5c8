/**
 * Describes the schema of the values in a stack file as data; such a description is called a form. `npm run docs`
 * generates the reference of keys and the JSON Schema from the forms. The actual validation is done by parser functions
 * (read.ts). A form may allow more than its parser, but never less.
 */

export type ValueForm =
  | ScalarForm
  | RecordForm
  | { kind: 'list'; item: ValueForm }
  /** A mapping whose keys the user chooses. */
  | { kind: 'map'; value: ValueForm; keys?: RegExp }
  /** At most one of the forms is a list, and at most one is a mapping or a record. */
  | { kind: 'either'; forms: readonly ValueForm[] }
  | { kind: 'empty' | 'anything' | 'refused' };

export interface ScalarForm {
  kind: 'scalar';
  /** How the reference describes such values: the name of a type, or a list of the usual values. */
  shown: string | readonly string[];
  /** The strings that are accepted. Default: all. The pattern must have no flags, since JSON Schema has none. */
  pattern?: RegExp;
  /** The numbers that are accepted. Default: none. */
  numbers?: NumberRange;
  booleans?: true;
}

export interface NumberRange {
  whole?: true;
  minimum?: number;
  maximum?: number;
}

/** A mapping with these keys, and any that start with "x-". */
export interface RecordForm {
  kind: 'record';
  fields: Readonly<Record<string, FieldForm>>;
}

export interface FieldForm {
  form: ValueForm;
  /** What the key does, or why it is ignored or refused. */
  description: string;
  isRequired?: true;
  isIgnored?: true;
}

export function scalar(shown: ScalarForm['shown'], accepts: Omit<ScalarForm, 'kind' | 'shown'> = {}): ScalarForm {
  return { kind: 'scalar', shown, ...accepts };
}

export const keywords = (...allowed: readonly string[]): ScalarForm =>
  scalar(allowed, { pattern: new RegExp(`^(${allowed.join('|')})$`) });

/** Returns a case-insensitive pattern for these words, without using a flag. */
export function toCaseInsensitivePattern(allowed: readonly string[]): RegExp {
  const choices = allowed.join('|').replace(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`);
  return new RegExp(`^(${choices})$`);
}

const NUMBER_PATTERN = /^\s*([-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?|0[xXoObB][\da-fA-F]+)\s*$/;

/** Accepts numbers, also in quotes. */
export const numeric = (shown: string, numbers: NumberRange = {}): ScalarForm =>
  scalar(shown, { pattern: NUMBER_PATTERN, numbers });

export const either = (...forms: readonly ValueForm[]): ValueForm => ({ kind: 'either', forms });
export const listOf = (item: ValueForm): ValueForm => ({ kind: 'list', item });
export const empty: ValueForm = { kind: 'empty' };
export const anything: ValueForm = { kind: 'anything' };

/**
 * Returns the record with further keys. It is for keys such as `extends`, which are resolved and removed before the
 * record's parser sees it.
 */
export function withFields(record: RecordForm, extraFields: RecordForm['fields']): RecordForm {
  return { kind: 'record', fields: { ...record.fields, ...extraFields } };
}

/** Flattens nested `either` forms into the list of their alternatives. */
export function listAlternatives(form: ValueForm): Exclude<ValueForm, { kind: 'either' }>[] {
  return form.kind === 'either' ? form.forms.flatMap(listAlternatives) : [form];
}
