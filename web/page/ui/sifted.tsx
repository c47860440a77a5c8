/**
 * A list with a text filter, and a switch that shows only the rows that need attention. Both settings are stored in the
 * URL.
 */
import { CircleCheck, SearchX } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { param, setParams } from '../address.js';
import { Button, Choice } from './button.js';
import { Card } from './layout.js';
import { Empty } from './states.js';
import { Filter, matches } from './table.js';

interface SiftedProps<Row> {
  /** What a row represents, such as "service". */
  noun: string;
  /** The filter's placeholder, which says what is searched. */
  label: string;
  rows: readonly Row[];
  textsOf: (row: Row) => string[];
  needsAttention: (row: Row) => boolean;
  /** Renders the filtered rows. The result is placed in a card without padding. */
  children: (rows: Row[]) => ComponentChildren;
}

export function Sifted<Row>({ noun, label, rows, textsOf, needsAttention, children }: SiftedProps<Row>) {
  const [query, show] = [param('q'), param('show') === 'attention' ? 'attention' : ''];
  const found = rows.filter((row) => matches(query, ...textsOf(row)));
  const needy = found.filter(needsAttention);
  const shown = show ? needy : found;
  return (
    <>
      <div class="row">
        <Filter label={label} />
        <Choice
          label="Show"
          value={show}
          options={[
            ['', `All · ${found.length}`],
            ['attention', `Needs attention · ${needy.length}`],
          ]}
          onChange={(value) => setParams({ show: value })}
        />
      </div>
      <Card isFlush>
        {shown.length > 0 ? (
          children(shown)
        ) : found.length > 0 ? (
          <Empty icon={CircleCheck} title={query ? 'None of these needs attention' : `No ${noun} needs attention`} />
        ) : (
          <Empty icon={SearchX} title={`No ${noun} matches`}>
            <Button onClick={() => setParams({ q: '' })}>Clear the filter</Button>
          </Empty>
        )}
      </Card>
    </>
  );
}
