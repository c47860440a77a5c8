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
import type { LogEntryPosition } from '../../protocol/logs.js';
import { getServerTime } from '../link/time.js';
import { formatShortDate } from '../story/times.js';
import { isToggleOn } from './url-options.js';
import type { BufferedLine } from './lines.js';
import { LogRow } from './row.js';
import type { LogRows } from './rows.js';
import type { Highlighter } from './highlighter.js';

/**
 * In pixels, matching logs.css: the height of a one-line row, and of the space for the content above and below the rows
 * (the props `before` and `after`).
 */
const [ROW_HEIGHT, EDGE_HEIGHT] = [22, 52];
/** A scroll position within this many pixels of the end counts as being at the end. */
const AT_END_TOLERANCE_PIXELS = 4;
const OVERSCAN = 12;
const MEASUREMENTS_MAX = 20_000;
const NAME_WIDTH_MAX = 24;

interface LogListProps {
  rows: LogRows;
  search: Highlighter | undefined;
  /**
   * The list opens at the first row at or after this position (a timestamp that sorts as text), and highlights that
   * row.
   */
  at: LogEntryPosition | null;
  isPaused: boolean;
  onPause: () => void;
  /** Called when the user has scrolled to the end. */
  onEnd: () => void;
  before: ComponentChildren;
  after: ComponentChildren;
}

/**
 * An entry of several lines, such as a stack trace, is one row: `firstLines` has each row's first line, and
 * `continuations` the other lines.
 */
export function LogList({ rows, search, at, isPaused, onPause, onEnd, before, after }: LogListProps) {
  const { firstLines, continuations } = rows;
  const scroller = useRef<HTMLDivElement>(null);
  const lastScrollTop = useRef(0);
  const nameWidth = useRef(0);
  const expandedLines = useMemo(() => new WeakSet<BufferedLine>(), []);
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0);
  const paddingEnd = after ? 2 * EDGE_HEIGHT : 6;
  const virtualizer = useVirtualizer({
    count: firstLines.length,
    getScrollElement: () => scroller.current,
    getItemKey: useCallback((index: number) => firstLines[index]?.id ?? -1, [firstLines]),
    rangeExtractor: isPaused ? defaultRangeExtractor : extractLastRows,
    paddingStart: EDGE_HEIGHT,
    paddingEnd,
    onChange: () => redraw(),
  });
  const highlightedIndex = useMemo(
    () => (at === null ? -1 : firstLines.findIndex((line) => line.at >= at)),
    [firstLines, at],
  );
  useLayoutEffect(() => {
    if (at !== null)
      virtualizer.scrollToIndex(highlightedIndex < 0 ? firstLines.length - 1 : highlightedIndex, { align: 'center' });
  }, []);
  useLayoutEffect(() => {
    if (isPaused || !scroller.current) return;
    if (virtualizer.itemSizeCache.size > MEASUREMENTS_MAX) virtualizer.measure(); // the cache never evicts by itself
    scroller.current.scrollTop = scroller.current.scrollHeight;
    lastScrollTop.current = scroller.current.scrollTop;
  });

  const onScroll = ({ currentTarget: { scrollTop, scrollHeight, clientHeight } }: { currentTarget: HTMLElement }) => {
    const isAtEnd = scrollHeight - clientHeight - scrollTop <= AT_END_TOLERANCE_PIXELS;
    if (!isAtEnd && scrollTop < lastScrollTop.current) onPause();
    else if (isAtEnd && scrollTop > lastScrollTop.current) onEnd();
    lastScrollTop.current = scrollTop;
  };
  const toggle = useCallback((line: BufferedLine) => {
    if (!expandedLines.delete(line)) expandedLines.add(line);
    onPause();
    redraw();
  }, []);

  const hasDates =
    firstLines[0] !== undefined && formatShortDate(firstLines[0].time) !== formatShortDate(getServerTime());
  const items = virtualizer.getVirtualItems();
  // The name column only grows, so that the text does not jump during scrolling.
  for (const { index } of items)
    nameWidth.current = Math.min(
      NAME_WIDTH_MAX,
      Math.max(nameWidth.current, firstLines[index]?.origin?.name.length ?? 0),
    );
  return (
    <div
      ref={scroller}
      class="logs-list"
      role="log"
      aria-label="Lines"
      aria-live="off"
      tabIndex={0}
      data-wrap={isToggleOn('wrap')}
      data-times={isToggleOn('times')}
      style={{ '--name-width': `${nameWidth.current}ch` }}
      onScroll={onScroll}
    >
      <div class="logs-space" style={{ height: `${virtualizer.getTotalSize()}px` }}>
        <div class="logs-edge">{before}</div>
        <div class="logs-rows" style={isPaused ? { top: `${items[0]?.start ?? 0}px` } : { bottom: `${paddingEnd}px` }}>
          {items.map(({ index, key }) => {
            const line = firstLines[index];
            if (!line) return null;
            const rest = continuations.get(line);
            return (
              <div
                key={key}
                ref={virtualizer.measureElement}
                data-index={index}
                class={index === highlightedIndex ? 'logs-marked' : undefined}
              >
                <LogRow
                  line={line}
                  continuation={rest}
                  search={search}
                  hasDate={hasDates}
                  isOpen={expandedLines.has(line)}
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
function extractLastRows({ count }: Range): number[] {
  const length = Math.min(count, Math.ceil(innerHeight / ROW_HEIGHT) + OVERSCAN);
  return Array.from({ length }, (_, index) => count - length + index);
}

type Options = VirtualizerOptions<HTMLDivElement, HTMLDivElement>;
const FIXED_OPTIONS = {
  estimateSize: () => ROW_HEIGHT,
  overscan: OVERSCAN,
  anchorTo: 'end', // keeps the visible rows in place when others are added or removed
  scrollEndThreshold: -1, // otherwise expanding a row at the end would scroll, which ends the pause
  scrollToFn: elementScroll,
  observeElementRect,
  observeElementOffset,
} satisfies Partial<Options>;

function useVirtualizer(
  ownOptions: Omit<Options, keyof typeof FIXED_OPTIONS>,
): Virtualizer<HTMLDivElement, HTMLDivElement> {
  const options = { ...FIXED_OPTIONS, ...ownOptions };
  const virtualizer = useMemo(() => new Virtualizer(options), []);
  virtualizer.setOptions(options);
  useLayoutEffect(() => virtualizer._didMount(), []);
  useLayoutEffect(() => virtualizer._willUpdate());
  return virtualizer;
}
