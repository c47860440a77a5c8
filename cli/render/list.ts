import { TemplateError } from '../../model/template/error.js';
import { requireString, type TemplateFunction, type TemplateValue } from '../../model/template/functions.js';
import { renderTable } from './table.js';
import { parseTemplate, type FormatTemplate } from './template.js';

type Labels = Readonly<Record<string, string>>;
type Fields = Record<string, string | number | boolean>;

/** One column of a list, which is also a field of its --format. */
export interface ListColumn<Row> {
  /** The name of the field, as in `--format '{{.Key}}'`. */
  key: string;
  header: string;
  value: (row: Row) => string | number | boolean;
  /** The text in the default table, if it differs from the field's value. */
  cell?: (row: Row) => string;
  /** If true, the column is only available to --format, and is not in the default table. */
  extra?: boolean;
}

export interface ListFormat {
  /** "", "table", "json", "table TEMPLATE" or TEMPLATE, as in Docker. */
  format: string;
  /** Only ids, one per line. */
  quiet: boolean;
}

/**
 * Returns a list as `ls` and `ps` print it: a table, JSON lines, or a template filled in for each row. `getLabels`
 * returns the labels for `{{.Label "key"}}`, for lists that support it.
 */
export function renderList<Row>(
  rows: readonly Row[],
  columns: readonly ListColumn<Row>[],
  { format, quiet }: ListFormat,
  getLabels?: (row: Row) => Labels,
): string {
  const rowsByFields = new Map<unknown, Row>();
  const values = rows.map((row): Fields => {
    const fields = Object.fromEntries(columns.map(({ key, value }) => [key, value(row)]));
    rowsByFields.set(fields, row);
    return fields;
  });
  const titles: TemplateValue = Object.fromEntries(columns.map(({ key, header }) => [key, header]));
  /**
   * The template method `.Label`. `dot` is the template's current value, as in Go: a row's fields, or the titles for
   * the header line.
   */
  const Label: TemplateFunction = ([dot, key], at) => {
    const row = rowsByFields.get(dot);
    if (row !== undefined) return getLabels?.(row)[requireString(key, at)] ?? '';
    if (dot !== titles) throw new TemplateError(at, 'no .Label of this value');
    return getLabelHeader(requireString(key, at));
  };
  const compile = (template: string): FormatTemplate => parseTemplate(template, getLabels && { Label });
  const tableTemplate = /^table\s+(.+)$/s.exec(format)?.[1];
  if (tableTemplate !== undefined) {
    const [headers = [], ...cells] = [titles, ...values].map(compile(tableTemplate)).map((line) => line.split('\t'));
    return renderTable(headers, cells);
  }
  if (format === 'json') return joinRawLines(values.map((value) => JSON.stringify(value)));
  if (format !== '' && format !== 'table') return joinRawLines(values.map(compile(format)));
  if (quiet) return joinRawLines(values.map((value) => String(value['ID'] ?? '')));
  const visibleColumns = columns.filter(({ extra }) => !extra);
  return renderTable(
    visibleColumns.map(({ header }) => header),
    rows.map((row) => visibleColumns.map((column) => String((column.cell ?? column.value)(row)))),
  );
}

/** Returns Docker's header for the column of a label: the last part of its name. */
const getLabelHeader = (label: string): string => (label.split('.').at(-1) ?? label).replaceAll(/[-_]/g, ' ');

const joinRawLines = (texts: readonly string[]): string => texts.map((text) => `${text}\n`).join('');
