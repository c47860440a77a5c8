/** How something is doing. A tone is never only a colour: it also has a shape, and a word beside it. */
import './status.css';
import { CircleCheck, CircleDashed, CircleMinus, OctagonAlert, TriangleAlert } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import type { Standing, Tone } from './tone.js';

const ICONS = { good: CircleCheck, busy: CircleDashed, warn: TriangleAlert, bad: OctagonAlert, idle: CircleMinus };

export function ToneIcon({ tone }: { tone: Tone }) {
  const Icon = ICONS[tone];
  return <Icon class="tone-icon" data-tone={tone} />;
}

export const Status = ({ tone, word }: Standing) => (
  <span class="status" data-tone={tone}>
    <ToneIcon tone={tone} />
    {word}
  </span>
);

/** A short fact, such as a label or a role. */
export const Tag = ({ tone = 'idle', children }: { tone?: Tone; children: ComponentChildren }) => (
  <span class="tag" data-tone={tone}>
    {children}
  </span>
);

/** A remark that must not be missed. */
export const Notice = ({ tone, children }: { tone: Tone; children: ComponentChildren }) => (
  <div class="notice" data-tone={tone}>
    <ToneIcon tone={tone} />
    <div>{children}</div>
  </div>
);

interface MeterProps {
  /** Says it in words: "1.2 of 4 GiB of memory used". */
  label: string;
  /** From 0 to 1. */
  share: number;
  /** A second share, shown as a mark, such as what is reserved. */
  mark?: number | undefined;
  tone?: Tone | undefined;
}

const percent = (share: number): string => `${Math.min(100, Math.max(0, share * 100 || 0))}%`;

export const Meter = ({ label, share, mark, tone = 'idle' }: MeterProps) => (
  <span class="meter" role="img" aria-label={label} title={label} data-tone={tone}>
    <span style={{ width: percent(share) }} />
    {mark ? <i style={{ left: percent(mark) }} /> : null}
  </span>
);
