/** One event of the timeline as a row, which expands to show its details. */
import { ChevronRight } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Happening } from '../../protocol/timeline.js';
import { lazy } from '../ui/lazy.js';
import { Told } from './told.js';

const Details = lazy(async () => (await import('./details.js')).Details, { isSilent: true });

interface RowProps {
  happening: Happening;
  time: ComponentChildren;
  /**
   * Lets the parent list control whether the row is expanded, and whether it is highlighted (`isPointed`). The row
   * calls `point` when it gains or loses hover or focus.
   */
  control?: { isOpen: boolean; setOpen: (isOpen: boolean) => void; isPointed: boolean; point: (is: boolean) => void };
}

export function Row({ happening, time, control }: RowProps) {
  const own = useState(false);
  const [isOpen, setOpen] = control ? [control.isOpen, control.setOpen] : own;
  return (
    <li class="story-row" data-id={happening.id} data-kind={happening.kind} data-pointed={control?.isPointed}>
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
        <Told happening={happening} hasNote={!isOpen} />
        <span class="story-time">{time}</span>
        <ChevronRight class="story-chevron" />
      </button>
      {isOpen && <Details happening={happening} />}
    </li>
  );
}
