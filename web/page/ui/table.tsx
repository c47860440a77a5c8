import './table.css';
import { Search } from 'lucide-preact';
import { Fragment, type ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { param, setParams } from '../address.js';
import { Button } from './button.js';

export interface Column<Row> {
  header: string;
  cell: (row: Row) => ComponentChildren;
  /**
   * CSS classes. `wide-only` hides the column on a phone. `number` and `actions` align it right, and `actions` also
   * hides its header.
   */
  class?: string;
}

interface TableProps<Row> {
  label: string;
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  keyOf: (row: Row) => string | number;
  /** Renders a note below a row, across all columns. Most rows should have none. */
  noteOf?: (row: Row) => ComponentChildren;
  /** Further rows are shown on request, so that a large cluster renders as fast as a small one. */
  most?: number;
}

export function Table<Row>({ label, columns, rows, keyOf, noteOf, most = 100 }: TableProps<Row>) {
  const [pages, setPages] = useState(1);
  const rest = rows.length - pages * most;
  return (
    <>
      <table class="table" aria-label={label}>
        <thead>
          <tr>
            {columns.map(({ header, class: kind }) => (
              <th key={header} scope="col" class={kind}>
                {kind?.includes('actions') ? <span class="unseen">{header}</span> : header}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, pages * most).map((row) => {
            const note = noteOf?.(row);
            return (
              <Fragment key={keyOf(row)}>
                <tr>
                  {columns.map(({ header, class: kind, cell }) => (
                    <td key={header} class={kind}>
                      {cell(row)}
                    </td>
                  ))}
                </tr>
                {note && (
                  <tr class="table-note">
                    <td colSpan={columns.length}>{note}</td>
                  </tr>
                )}
              </Fragment>
            );
          })}
        </tbody>
      </table>
      {rest > 0 && (
        <div class="table-more">
          <Button look="quiet" onClick={() => setPages(pages + 1)}>
            {rest > most ? `Show ${most} more of ${rest}` : `Show ${rest} more`}
          </Button>
        </div>
      )}
    </>
  );
}

/** A search field that is bound to the URL parameter `q`. */
export const Filter = ({ label }: { label: string }) => (
  <label class="filter">
    <Search />
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      autocomplete="off"
      spellcheck={false}
      value={param('q')}
      onInput={({ currentTarget }) => setParams({ q: currentTarget.value })}
    />
  </label>
);

/** Whether each word of `query` occurs in one of the texts, ignoring case. */
export function matches(query: string, ...texts: string[]): boolean {
  const all = texts.join('\n').toLowerCase();
  return query
    .toLowerCase()
    .split(/\s+/)
    .every((word) => all.includes(word));
}
