/**
 * The time axis that charts and timeline lanes share: its range (kept in the URL), its cursor, and the controls that
 * pan and zoom it.
 */
import './axis.css';
import { computed, useSignal, type Signal } from '@preact/signals';
import { ChevronLeft, ChevronRight, ZoomIn, ZoomOut } from 'lucide-preact';
import type { ComponentChildren, HTMLAttributes, RefObject, TargetedPointerEvent } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import { addressWith, go, param } from '../address.js';
import { now } from '../link/time.js';
import { minuteText, periodText, secondText } from '../story/times.js';
import { Button, Choice } from '../ui/button.js';
import { Notice } from '../ui/status.js';
import {
  moved,
  periodOf,
  rangeOf,
  scaled,
  shareOf,
  SPANS,
  ticksOf,
  timeAt,
  type Period,
  type Range,
} from './period.js';

export interface Axis {
  /** The range as it is written in the URL. */
  range: Range;
  /** The range, resolved to absolute times. */
  period: Period;
  /** The time under the pointer. */
  cursor: Signal<Millis | undefined>;
  /** The interval that the user is selecting by dragging. */
  selection: Signal<Period | undefined>;
}

/** Returns undefined if the URL has no range, or an invalid one. */
export function rangeInAddress(): Range | undefined {
  const range = { since: param('since'), until: param('until') };
  return periodOf(range, now.peek()) && range;
}

/** If the range ends at the current time, the axis advances in steps of about one pixel. */
export function useAxis(range: Range): Axis {
  const [cursor, selection] = [useSignal<Millis>(), useSignal<Period>()];
  const periodNow = (): Period => periodOf(range, now.peek()) ?? { from: now.peek() - 1000, to: now.peek() };
  const { from, to } = periodNow();
  const step = Math.max(1, Math.round((to - from) / 1e6)) * 1000;
  const tick = useMemo(() => computed(() => Math.floor(now.value / step)), [step]).value;
  const period = useMemo(periodNow, [range.since, range.until, range.until === '' && tick]);
  return useMemo(() => ({ range, period, cursor, selection }), [period]);
}

/** Each range gets an entry in the browser's history, so that the Back button undoes a zoom. */
const show = (period: Period): void => go(addressWith(rangeOf(period, now.peek())));

export function RangeChoice({ axis: { range, period } }: { axis: Axis }) {
  const isFollowing = range.until === '';
  const zoom = (factor: number): void => show(scaled(period, factor, isFollowing ? 1 : 0.5));
  return (
    <div class="row axis-range">
      <span class="axis-steps" role="group" aria-label="Move in time">
        <Button look="quiet" icon={ChevronLeft} label="Earlier" onClick={() => show(moved(period, -0.5))} />
        <Button look="quiet" icon={ZoomOut} label="Zoom out" onClick={() => zoom(2)} />
        <Button look="quiet" icon={ZoomIn} label="Zoom in" onClick={() => zoom(0.5)} />
        <Button
          look="quiet"
          icon={ChevronRight}
          label="Later"
          aria-disabled={isFollowing}
          onClick={() => isFollowing || show(moved(period, 0.5))}
        />
      </span>
      <Choice
        label="Time range"
        value={isFollowing ? range.since : ''}
        options={SPANS.map(([since]) => [since, since] as const)}
        onChange={(since) => go(addressWith({ since, until: '' }))}
      />
    </div>
  );
}

export function rangeText({ range, period: { from, to } }: Axis): string {
  const clockText = to - from < 600_000 ? secondText : minuteText;
  return range.until === '' ? `${periodText(from, from, clockText)} to now` : periodText(from, to, clockText);
}

export const InvalidRange = () =>
  (param('since') || param('until')) && !rangeInAddress() ? (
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

export const percent = (share: number): string => `${100 * Math.min(1, Math.max(0, share))}%`;

/** Returns the CSS position of a time interval within a track that spans `period`. */
export const placeOf = (period: Period, { from, to }: Period) => ({
  left: percent(shareOf(period, from)),
  right: percent(1 - shareOf(period, to)),
});

const TICK_PIXELS = 60;
/** Tick labels this close to the right edge are hidden, since they would be cut off. */
const EDGE_PIXELS = 18;

export function Ticks({ axis: { period } }: { axis: Axis }) {
  const [element, width] = useWidth();
  const ticks = width === 0 ? [] : ticksOf(period, Math.max(2, width / TICK_PIXELS));
  return (
    <div ref={element} class="axis-ticks" aria-hidden>
      {ticks.map(
        ({ at, text }) =>
          (1 - shareOf(period, at)) * width > EDGE_PIXELS && (
            <span key={at} style={{ left: percent(shareOf(period, at)) }}>
              {text}
            </span>
          ),
      )}
    </div>
  );
}

interface TrackProps extends Omit<HTMLAttributes<HTMLDivElement>, 'children'> {
  axis: Axis;
  /** Both callbacks get the time under the pointer (`at`), and the duration that one pixel represents (`pixel`). */
  onPoint?: (place?: { at: Millis; pixel: Millis }) => void;
  onPick?: (place: { at: Millis; pixel: Millis }) => void;
  children?: ComponentChildren;
}

/** A shorter drag counts as a click. */
const DRAG_PIXELS = 8;

/** An area that spans the time axis. Hovering over it moves the cursor, and dragging with mouse or finger zooms in. */
export function Track({ axis, onPoint, onPick, children, ...attributes }: TrackProps) {
  const { period, cursor, selection } = axis;
  const start = useRef<Millis | undefined>(undefined);
  const placeIn = ({ currentTarget, clientX }: TargetedPointerEvent<HTMLDivElement>) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    const share = Math.min(1, Math.max(0, (clientX - left) / width));
    return { at: timeAt(period, share), pixel: (period.to - period.from) / width };
  };
  const move = (event: TargetedPointerEvent<HTMLDivElement>): void => {
    const { at, pixel } = placeIn(event);
    const first = start.current ?? at;
    const isDrag = Math.abs(at - first) > DRAG_PIXELS * pixel;
    cursor.value = at;
    selection.value = isDrag ? { from: Math.min(at, first), to: Math.max(at, first) } : undefined;
    onPoint?.(isDrag ? undefined : { at, pixel });
  };
  const clear = (): void => {
    start.current = cursor.value = selection.value = undefined;
    onPoint?.();
  };
  return (
    <div
      {...attributes}
      class="axis-track"
      onPointerDown={(event) => {
        if (event.button !== 0) return;
        event.currentTarget.setPointerCapture(event.pointerId);
        start.current = placeIn(event).at;
        move(event);
      }}
      onPointerMove={move}
      onPointerUp={(event) => {
        if (start.current === undefined) return;
        const chosen = selection.value;
        start.current = undefined;
        if (!chosen) return onPick?.(placeIn(event));
        clear();
        show(chosen);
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

function Cursor({ axis: { period, cursor, selection } }: { axis: Axis }) {
  if (selection.value) return <i class="axis-selection" style={placeOf(period, selection.value)} />;
  if (cursor.value === undefined) return null;
  return <i class="axis-cursor" style={{ left: percent(shareOf(period, cursor.value)) }} />;
}

/** A tooltip at a position of the axis, from 0 to 1. It stays within the track. */
export const Tip = ({ share, children }: { share: number; children: ComponentChildren }) => (
  <div class="axis-tip" style={{ left: percent(share), translate: `-${percent(share)}` }}>
    {children}
  </div>
);
