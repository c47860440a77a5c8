/**
 * A list with a text filter, and a switch that shows only the rows that need attention. Both settings are stored in the
 * URL.
 */
import { CircleCheck, SearchX } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { getQueryParam, setQueryParams } from '../router.js';
import { Button, SegmentedControl } from './button.js';
import { Card } from './layout.js';
import { EmptyState } from './states.js';
import { FilterInput, matchesFilter } from './table.js';

interface FilteredListProps<Row> {
  /** What a row represents, such as "service". */
  noun: string;
  /** The filter's placeholder, which says what is searched. */
  label: string;
  rows: readonly Row[];
  getSearchTexts: (row: Row) => string[];
  needsAttention: (row: Row) => boolean;
  /** Renders the filtered rows. The result is placed in a card without padding. */
  children: (rows: Row[]) => ComponentChildren;
}

export function FilteredList<Row>({
  noun,
  label,
  rows,
  getSearchTexts,
  needsAttention,
  children,
}: FilteredListProps<Row>) {
  const [query, show] = [getQueryParam('q'), getQueryParam('show') === 'attention' ? 'attention' : ''];
  const matching = rows.filter((row) => matchesFilter(query, ...getSearchTexts(row)));
  const needingAttention = matching.filter(needsAttention);
  const shown = show ? needingAttention : matching;
  return (
    <>
      <div class="row">
        <FilterInput label={label} />
        <SegmentedControl
          label="Show"
          value={show}
          options={[
            ['', `All · ${matching.length}`],
            ['attention', `Needs attention · ${needingAttention.length}`],
          ]}
          onChange={(value) => setQueryParams({ show: value })}
        />
      </div>
      <Card isFlush>
        {shown.length > 0 ? (
          children(shown)
        ) : matching.length > 0 ? (
          <EmptyState
            icon={CircleCheck}
            title={query ? 'None of these needs attention' : `No ${noun} needs attention`}
          />
        ) : (
          <EmptyState icon={SearchX} title={`No ${noun} matches`}>
            <Button onClick={() => setQueryParams({ q: '' })}>Clear the filter</Button>
          </EmptyState>
        )}
      </Card>
    </>
  );
}
