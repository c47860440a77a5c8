/** One event of the cluster's history (the timeline) as a row, which expands to show its details. */
import { ChevronRight } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { TimelineEvent } from '../../protocol/timeline.js';
import { lazy } from '../ui/lazy.js';
import { EventSummary } from './event-summary.js';

const EventDetails = lazy(async () => (await import('./details.js')).EventDetails, { isSilent: true });

interface EventRowProps {
  event: TimelineEvent;
  time: ComponentChildren;
  /**
   * Lets the parent list control whether the row is expanded, and whether it is highlighted (`isPointed`). The row
   * calls `point` when it gains or loses hover or focus.
   */
  control?: {
    isOpen: boolean;
    setOpen: (isOpen: boolean) => void;
    isPointed: boolean;
    point: (isHovered: boolean) => void;
  };
}

export function EventRow({ event, time, control }: EventRowProps) {
  const localState = useState(false);
  const [isOpen, setOpen] = control ? [control.isOpen, control.setOpen] : localState;
  return (
    <li class="story-row" data-id={event.id} data-kind={event.kind} data-pointed={control?.isPointed}>
      <button
        type="button"
        class="story-line"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
        onPointerEnter={() => control?.point(true)}
        onPointerLeave={() => control?.point(false)}
        onFocus={() => control?.point(true)}
        onBlur={() => control?.point(false)}
      >
        <EventSummary event={event} hasNote={!isOpen} />
        <span class="story-time">{time}</span>
        <ChevronRight class="story-chevron" />
      </button>
      {isOpen && <EventDetails event={event} />}
    </li>
  );
}
