/** One sentence of the timeline, which opens to its details. */
import './story.css';
import { Bell, ChevronRight, CircleHelp, Layers, Pencil, Server, SquareTerminal } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Happening } from '../../protocol/timeline.js';
import { lazy } from '../ui/lazy.js';
import { ToneIcon } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { toneOf } from './look.js';

const Details = lazy(async () => (await import('./details.js')).Details, { isSilent: true });

const ICONS = { changes: Pencil, nodes: Server, tasks: SquareTerminal, alerts: Bell, gap: CircleHelp };
const WORDS = { bad: 'Wrong now: ', warn: 'Went wrong: ', good: '', busy: '', idle: '' };

/** The symbol and the words. */
export function Told({ happening, hasNote }: { happening: Happening; hasNote: boolean }) {
  const { kind, text, note, parts } = happening;
  const tone = toneOf(happening);
  const Icon = parts.length > 0 ? Layers : ICONS[kind];
  return (
    <>
      {tone === 'idle' ? <Icon class="soft" /> : <ToneIcon tone={tone} />}
      <span class="story-words">
        <span class="story-text">
          <span class="unseen">{WORDS[tone]}</span>
          <Sentence text={text} stop="" />
        </span>
        {hasNote && note && <span class="story-note clip">{note}</span>}
      </span>
    </>
  );
}

interface RowProps {
  happening: Happening;
  time: ComponentChildren;
  /** For a list that decides which rows are open and which one stands out. */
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
