/**
 * The time axis that the usage charts and the event history (the timeline) share: its range (kept in the URL), its
 * cursor, and the controls that pan and zoom it.
 */
import './axis.css';
import { computed, useSignal, type Signal } from '@preact/signals';
import { ChevronLeft, ChevronRight, ZoomIn, ZoomOut } from 'lucide-preact';
import type { ComponentChildren, HTMLAttributes, RefObject, TargetedPointerEvent } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import { buildUrlWithParams, navigate, getQueryParam } from '../router.js';
import { now } from '../link/time.js';
import { formatClockMinutes, formatPeriod, formatClockSeconds } from '../story/times.js';
import { Button, SegmentedControl } from '../ui/button.js';
import { Notice } from '../ui/status.js';
import {
  shiftPeriod,
  resolvePeriod,
  toRangeParams,
  zoomPeriod,
  toFraction,
  RANGE_PRESETS,
  computeTicks,
  toTime,
  type AxisPeriod,
  type RangeParams,
} from './period.js';

export interface TimeAxis {
  /**
   * The range as it is written in the URL, such as `since=6h`. If `until` is "", the range ends at the current time.
   */
  range: RangeParams;
  /** The range, resolved to absolute times. */
  period: AxisPeriod;
  /** The time under the pointer. */
  cursor: Signal<Millis | undefined>;
  /** The interval that the user is selecting by dragging. */
  selection: Signal<AxisPeriod | undefined>;
}

/** Returns undefined if the URL has no range, or an invalid one. */
export function getRangeFromUrl(): RangeParams | undefined {
  const range = { since: getQueryParam('since'), until: getQueryParam('until') };
  return resolvePeriod(range, now.peek()) && range;
}

/** If the range ends at the current time, the axis advances in steps of about one pixel. */
export function useTimeAxis(range: RangeParams): TimeAxis {
  const [cursor, selection] = [useSignal<Millis>(), useSignal<AxisPeriod>()];
  const computePeriod = (): AxisPeriod =>
    resolvePeriod(range, now.peek()) ?? { from: now.peek() - 1000, to: now.peek() };
  const { from, to } = computePeriod();
  /** About a thousandth of the range, in whole seconds. */
  const step = Math.max(1, Math.round((to - from) / 1e6)) * 1000;
  const tick = useMemo(() => computed(() => Math.floor(now.value / step)), [step]).value;
  const period = useMemo(computePeriod, [range.since, range.until, range.until === '' && tick]);
  return useMemo(() => ({ range, period, cursor, selection }), [period]);
}

/** Each range gets an entry in the browser's history, so that the Back button undoes a zoom. */
const navigateToPeriod = (period: AxisPeriod): void => navigate(buildUrlWithParams(toRangeParams(period, now.peek())));

export function RangeControls({ axis: { range, period } }: { axis: TimeAxis }) {
  const endsAtNow = range.until === '';
  const zoom = (factor: number): void => navigateToPeriod(zoomPeriod(period, factor, endsAtNow ? 1 : 0.5));
  return (
    <div class="row axis-range">
      <span class="axis-steps" role="group" aria-label="Move in time">
        <Button
          variant="quiet"
          icon={ChevronLeft}
          label="Earlier"
          onClick={() => navigateToPeriod(shiftPeriod(period, -0.5))}
        />
        <Button variant="quiet" icon={ZoomOut} label="Zoom out" onClick={() => zoom(2)} />
        <Button variant="quiet" icon={ZoomIn} label="Zoom in" onClick={() => zoom(0.5)} />
        <Button
          variant="quiet"
          icon={ChevronRight}
          label="Later"
          aria-disabled={endsAtNow}
          onClick={() => endsAtNow || navigateToPeriod(shiftPeriod(period, 0.5))}
        />
      </span>
      <SegmentedControl
        label="Time range"
        value={endsAtNow ? range.since : ''}
        options={RANGE_PRESETS.map(([since]) => [since, since] as const)}
        onChange={(since) => navigate(buildUrlWithParams({ since, until: '' }))}
      />
    </div>
  );
}

export function formatAxisRange({ range, period: { from, to } }: TimeAxis): string {
  const formatClock = to - from < 600_000 ? formatClockSeconds : formatClockMinutes;
  return range.until === '' ? `${formatPeriod(from, from, formatClock)} to now` : formatPeriod(from, to, formatClock);
}

export const InvalidRangeNotice = () =>
  (getQueryParam('since') || getQueryParam('until')) && !getRangeFromUrl() ? (
    <Notice tone="warn">The time range in the URL is invalid or not in the past, so the default is shown.</Notice>
  ) : null;

export function useWidth(): [RefObject<HTMLDivElement | null>, number] {
  const element = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry?.contentRect.width ?? 0)));
    if (element.current) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return [element, width];
}

export const toCssPercent = (fraction: number): string => `${100 * Math.min(1, Math.max(0, fraction))}%`;

/** Returns the CSS position of a time interval within a track that spans `period`. */
export const computeTrackStyle = (period: AxisPeriod, { from, to }: AxisPeriod) => ({
  left: toCssPercent(toFraction(period, from)),
  right: toCssPercent(1 - toFraction(period, to)),
});

const TICK_SPACING_PIXELS = 60;
/** Tick labels this close to the right edge are hidden, since they would be cut off. */
const EDGE_PIXELS = 18;

export function AxisTicks({ axis: { period } }: { axis: TimeAxis }) {
  const [element, width] = useWidth();
  const ticks = width === 0 ? [] : computeTicks(period, Math.max(2, width / TICK_SPACING_PIXELS));
  return (
    <div ref={element} class="axis-ticks" aria-hidden>
      {ticks.map(
        ({ at, text }) =>
          (1 - toFraction(period, at)) * width > EDGE_PIXELS && (
            <span key={at} style={{ left: toCssPercent(toFraction(period, at)) }}>
              {text}
            </span>
          ),
      )}
    </div>
  );
}

interface AxisTrackProps extends Omit<HTMLAttributes<HTMLDivElement>, 'children'> {
  axis: TimeAxis;
  /** Both callbacks get the time under the pointer (`at`), and the duration that one pixel represents (`pixel`). */
  onPoint?: (position?: { at: Millis; pixel: Millis }) => void;
  onPick?: (position: { at: Millis; pixel: Millis }) => void;
  children?: ComponentChildren;
}

/** A shorter drag counts as a click. */
const MIN_DRAG_PIXELS = 8;

/** An area that spans the time axis. Hovering over it moves the cursor, and dragging with mouse or finger zooms in. */
export function AxisTrack({ axis, onPoint, onPick, children, ...attributes }: AxisTrackProps) {
  const { period, cursor, selection } = axis;
  const dragStart = useRef<Millis | undefined>(undefined);
  const locatePointer = ({ currentTarget, clientX }: TargetedPointerEvent<HTMLDivElement>) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    const fraction = Math.min(1, Math.max(0, (clientX - left) / width));
    return { at: toTime(period, fraction), pixel: (period.to - period.from) / width };
  };
  const handlePointerMove = (event: TargetedPointerEvent<HTMLDivElement>): void => {
    const { at, pixel } = locatePointer(event);
    const anchor = dragStart.current ?? at;
    const isDrag = Math.abs(at - anchor) > MIN_DRAG_PIXELS * pixel;
    cursor.value = at;
    selection.value = isDrag ? { from: Math.min(at, anchor), to: Math.max(at, anchor) } : undefined;
    onPoint?.(isDrag ? undefined : { at, pixel });
  };
  const clear = (): void => {
    dragStart.current = cursor.value = selection.value = undefined;
    onPoint?.();
  };
  return (
    <div
      {...attributes}
      class="axis-track"
      onPointerDown={(event) => {
        if (event.button !== 0) return;
        event.currentTarget.setPointerCapture(event.pointerId);
        dragStart.current = locatePointer(event).at;
        handlePointerMove(event);
      }}
      onPointerMove={handlePointerMove}
      onPointerUp={(event) => {
        if (dragStart.current === undefined) return;
        const selected = selection.value;
        dragStart.current = undefined;
        if (!selected) return onPick?.(locatePointer(event));
        clear();
        navigateToPeriod(selected);
      }}
      // A touch pointer leaves when the finger is lifted, but the values under it should stay visible.
      onPointerLeave={({ pointerType }) => pointerType !== 'touch' && clear()}
      onPointerCancel={clear}
      onBlur={clear}
    >
      {children}
      <Cursor axis={axis} />
    </div>
  );
}

function Cursor({ axis: { period, cursor, selection } }: { axis: TimeAxis }) {
  if (selection.value) return <i class="axis-selection" style={computeTrackStyle(period, selection.value)} />;
  if (cursor.value === undefined) return null;
  return <i class="axis-cursor" style={{ left: toCssPercent(toFraction(period, cursor.value)) }} />;
}

/** A tooltip at a position of the axis, from 0 to 1. It stays within the track. */
export const AxisTooltip = ({ fraction, children }: { fraction: number; children: ComponentChildren }) => (
  <div class="axis-tip" style={{ left: toCssPercent(fraction), translate: `-${toCssPercent(fraction)}` }}>
    {children}
  </div>
);
