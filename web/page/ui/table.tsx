import './table.css';
import { Search } from 'lucide-preact';
import { Fragment, type ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { getQueryParam, setQueryParams } from '../router.js';
import { Button } from './button.js';

export interface DataTableColumn<Row> {
  header: string;
  cell: (row: Row) => ComponentChildren;
  /**
   * CSS classes. `wide-only` hides the column on a phone. `number` and `actions` align it right, and `actions` also
   * hides its header.
   */
  class?: string;
}

interface DataTableProps<Row> {
  label: string;
  columns: readonly DataTableColumn<Row>[];
  rows: readonly Row[];
  getKey: (row: Row) => string | number;
  /** Renders a note below a row, across all columns. Most rows should have none. */
  renderNote?: (row: Row) => ComponentChildren;
  /** Further rows are shown on request, so that a large cluster renders as fast as a small one. */
  pageSize?: number;
}

export function DataTable<Row>({ label, columns, rows, getKey, renderNote, pageSize = 100 }: DataTableProps<Row>) {
  const [pages, setPages] = useState(1);
  const hiddenCount = rows.length - pages * pageSize;
  return (
    <>
      <table class="table" aria-label={label}>
        <thead>
          <tr>
            {columns.map(({ header, class: className }) => (
              <th key={header} scope="col" class={className}>
                {className?.includes('actions') ? <span class="unseen">{header}</span> : header}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, pages * pageSize).map((row) => {
            const note = renderNote?.(row);
            return (
              <Fragment key={getKey(row)}>
                <tr>
                  {columns.map(({ header, class: className, cell }) => (
                    <td key={header} class={className}>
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
      {hiddenCount > 0 && (
        <div class="table-more">
          <Button variant="quiet" onClick={() => setPages(pages + 1)}>
            {hiddenCount > pageSize ? `Show ${pageSize} more of ${hiddenCount}` : `Show ${hiddenCount} more`}
          </Button>
        </div>
      )}
    </>
  );
}

/** A search field that is bound to the URL parameter `q`. */
export const FilterInput = ({ label }: { label: string }) => (
  <label class="filter">
    <Search />
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      autocomplete="off"
      spellcheck={false}
      value={getQueryParam('q')}
      onInput={({ currentTarget }) => setQueryParams({ q: currentTarget.value })}
    />
  </label>
);

/** Whether each word of `query` occurs in one of the texts, ignoring case. */
export function matchesFilter(query: string, ...texts: string[]): boolean {
  const haystack = texts.join('\n').toLowerCase();
  return query
    .toLowerCase()
    .split(/\s+/)
    .every((word) => haystack.includes(word));
}
