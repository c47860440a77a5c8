import { TemplateFault } from '../../model/template/fault.js';
import { text, type TemplateFunction, type Value } from '../../model/template/functions.js';
import { renderTable } from './table.js';
import { parseTemplate, type Template } from './template.js';

type Labels = Readonly<Record<string, string>>;
type Fields = Record<string, string | number | boolean>;

/** One column of a list, which is also a field of its --format. */
export interface Column<Row> {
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
  columns: readonly Column<Row>[],
  { format, quiet }: ListFormat,
  labelsOf?: (row: Row) => Labels,
): string {
  const rowOf = new Map<unknown, Row>();
  const values = rows.map((row): Fields => {
    const fields = Object.fromEntries(columns.map(({ key, value }) => [key, value(row)]));
    rowOf.set(fields, row);
    return fields;
  });
  const titles: Value = Object.fromEntries(columns.map(({ key, header }) => [key, header]));
  const Label: TemplateFunction = ([dot, key], at) => {
    const row = rowOf.get(dot);
    if (row !== undefined) return labelsOf?.(row)[text(key, at)] ?? '';
    if (dot !== titles) throw new TemplateFault(at, 'no .Label of this value');
    return titleOf(text(key, at));
  };
  const fill = (template: string): Template => parseTemplate(template, labelsOf && { Label });
  const tableTemplate = /^table\s+(.+)$/s.exec(format)?.[1];
  if (tableTemplate !== undefined) {
    const [headers = [], ...cells] = [titles, ...values].map(fill(tableTemplate)).map((line) => line.split('\t'));
    return renderTable(headers, cells);
  }
  if (format === 'json') return lines(values.map((value) => JSON.stringify(value)));
  if (format !== '' && format !== 'table') return lines(values.map(fill(format)));
  if (quiet) return lines(values.map((value) => String(value['ID'] ?? '')));
  const shown = columns.filter(({ extra }) => !extra);
  return renderTable(
    shown.map(({ header }) => header),
    rows.map((row) => shown.map((column) => String((column.cell ?? column.value)(row)))),
  );
}

/** Returns Docker's header for the column of a label: the last part of its name. */
const titleOf = (label: string): string => (label.split('.').at(-1) ?? label).replaceAll(/[-_]/g, ' ');

const lines = (texts: readonly string[]): string => texts.map((text) => `${text}\n`).join('');
