/**
 * The virtualized list of log rows: only visible rows are rendered. Unless it is paused, the list stays scrolled to the
 * end.
 */
import {
  defaultRangeExtractor,
  elementScroll,
  observeElementOffset,
  observeElementRect,
  Virtualizer,
  type Range,
  type VirtualizerOptions,
} from '@tanstack/virtual-core';
import type { ComponentChildren } from 'preact';
import { useCallback, useLayoutEffect, useMemo, useReducer, useRef } from 'preact/hooks';
import type { Position } from '../../protocol/logs.js';
import { serverTime } from '../link/time.js';
import { dateText } from '../story/times.js';
import { isOn } from './choices.js';
import type { Line } from './lines.js';
import { Row } from './row.js';
import type { Rows } from './rows.js';
import type { Search } from './search.js';

/** In pixels, matching logs.css: the height of a one-line row, and of the space for `before` and `after`. */
const [ROW_HEIGHT, EDGE_HEIGHT] = [22, 52];
/** A scroll position within this many pixels of the end counts as being at the end. */
const END_SLACK = 4;
const OVERSCAN = 12;
const MEASUREMENTS_MAX = 20_000;
const NAME_WIDTH_MAX = 24;

interface ListProps {
  rows: Rows;
  search: Search | undefined;
  /** The list opens at the first row at or after this position, and highlights that row. */
  at: Position | null;
  isPaused: boolean;
  onPause: () => void;
  /** Called when the user has scrolled to the end. */
  onEnd: () => void;
  before: ComponentChildren;
  after: ComponentChildren;
}

export function List({ rows, search, at, isPaused, onPause, onEnd, before, after }: ListProps) {
  const { heads, rests } = rows;
  const scroller = useRef<HTMLDivElement>(null);
  const lastTop = useRef(0);
  const nameWidth = useRef(0);
  const opened = useMemo(() => new WeakSet<Line>(), []);
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0);
  const paddingEnd = after ? 2 * EDGE_HEIGHT : 6;
  const list = useVirtualizer({
    count: heads.length,
    getScrollElement: () => scroller.current,
    getItemKey: useCallback((index: number) => heads[index]?.id ?? -1, [heads]),
    rangeExtractor: isPaused ? defaultRangeExtractor : lastRows,
    paddingStart: EDGE_HEIGHT,
    paddingEnd,
    onChange: () => redraw(),
  });
  const marked = useMemo(() => (at === null ? -1 : heads.findIndex((line) => line.at >= at)), [heads, at]);
  useLayoutEffect(() => {
    if (at !== null) list.scrollToIndex(marked < 0 ? heads.length - 1 : marked, { align: 'center' });
  }, []);
  useLayoutEffect(() => {
    if (isPaused || !scroller.current) return;
    if (list.itemSizeCache.size > MEASUREMENTS_MAX) list.measure(); // the cache never evicts by itself
    scroller.current.scrollTop = scroller.current.scrollHeight;
    lastTop.current = scroller.current.scrollTop;
  });

  const onScroll = ({ currentTarget: { scrollTop, scrollHeight, clientHeight } }: { currentTarget: HTMLElement }) => {
    const isAtEnd = scrollHeight - clientHeight - scrollTop <= END_SLACK;
    if (!isAtEnd && scrollTop < lastTop.current) onPause();
    else if (isAtEnd && scrollTop > lastTop.current) onEnd();
    lastTop.current = scrollTop;
  };
  const toggle = useCallback((line: Line) => {
    if (!opened.delete(line)) opened.add(line);
    onPause();
    redraw();
  }, []);

  const hasDates = heads[0] !== undefined && dateText(heads[0].time) !== dateText(serverTime());
  const items = list.getVirtualItems();
  // The name column only grows, so that the text does not jump during scrolling.
  for (const { index } of items)
    nameWidth.current = Math.min(NAME_WIDTH_MAX, Math.max(nameWidth.current, heads[index]?.origin?.name.length ?? 0));
  return (
    <div
      ref={scroller}
      class="logs-list"
      role="log"
      aria-label="Lines"
      aria-live="off"
      tabIndex={0}
      data-wrap={isOn('wrap')}
      data-times={isOn('times')}
      style={{ '--name-width': `${nameWidth.current}ch` }}
      onScroll={onScroll}
    >
      <div class="logs-space" style={{ height: `${list.getTotalSize()}px` }}>
        <div class="logs-edge">{before}</div>
        <div class="logs-rows" style={isPaused ? { top: `${items[0]?.start ?? 0}px` } : { bottom: `${paddingEnd}px` }}>
          {items.map(({ index, key }) => {
            const line = heads[index];
            if (!line) return null;
            const rest = rests.get(line);
            return (
              <div
                key={key}
                ref={list.measureElement}
                data-index={index}
                class={index === marked ? 'logs-marked' : undefined}
              >
                <Row
                  line={line}
                  rest={rest}
                  search={search}
                  hasDate={hasDates}
                  isOpen={opened.has(line)}
                  onToggle={toggle}
                />
              </div>
            );
          })}
        </div>
        {after && <div class="logs-edge logs-edge-after">{after}</div>}
      </div>
    </div>
  );
}

/**
 * Returns the indexes of the last screenful of rows. The virtualizer sees a new scroll position one frame late, and in
 * a busy log, that frame would be empty.
 */
function lastRows({ count }: Range): number[] {
  const length = Math.min(count, Math.ceil(innerHeight / ROW_HEIGHT) + OVERSCAN);
  return Array.from({ length }, (_, index) => count - length + index);
}

type Options = VirtualizerOptions<HTMLDivElement, HTMLDivElement>;
const FIXED = {
  estimateSize: () => ROW_HEIGHT,
  overscan: OVERSCAN,
  anchorTo: 'end', // keeps the visible rows in place when others are added or removed
  scrollEndThreshold: -1, // otherwise expanding a row at the end would scroll, which ends the pause
  scrollToFn: elementScroll,
  observeElementRect,
  observeElementOffset,
} satisfies Partial<Options>;

function useVirtualizer(own: Omit<Options, keyof typeof FIXED>): Virtualizer<HTMLDivElement, HTMLDivElement> {
  const options = { ...FIXED, ...own };
  const list = useMemo(() => new Virtualizer(options), []);
  list.setOptions(options);
  useLayoutEffect(() => list._didMount(), []);
  useLayoutEffect(() => list._willUpdate());
  return list;
}
