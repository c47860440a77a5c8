/**
 * Components that show a status. A tone (good, busy, warn, bad or idle) is never shown by colour alone: it also has an
 * icon, and a text beside it.
 */
import './status.css';
import { CircleCheck, CircleDashed, CircleMinus, OctagonAlert, TriangleAlert } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import type { DisplayStatus, StatusTone } from './tone.js';

const ICONS = { good: CircleCheck, busy: CircleDashed, warn: TriangleAlert, bad: OctagonAlert, idle: CircleMinus };

export function ToneIcon({ tone }: { tone: StatusTone }) {
  const Icon = ICONS[tone];
  return <Icon class="tone-icon" data-tone={tone} />;
}

export const StatusBadge = ({ tone, word }: DisplayStatus) => (
  <span class="status" data-tone={tone}>
    <ToneIcon tone={tone} />
    {word}
  </span>
);

/** A short piece of information, such as a label or a role. */
export const Tag = ({ tone = 'idle', children }: { tone?: StatusTone; children: ComponentChildren }) => (
  <span class="tag" data-tone={tone}>
    {children}
  </span>
);

/** A prominent message. */
export const Notice = ({ tone, children }: { tone: StatusTone; children: ComponentChildren }) => (
  <div class="notice" data-tone={tone}>
    <ToneIcon tone={tone} />
    <div>{children}</div>
  </div>
);

interface MeterProps {
  /** The meter's text equivalent, such as "1.2 of 4 GiB of memory used". */
  label: string;
  /** The filled fraction, from 0 to 1. */
  share: number;
  /** A second fraction that is shown as a mark, such as the reserved amount. */
  mark?: number | undefined;
  tone?: StatusTone | undefined;
}

const toCssPercent = (share: number): string => `${Math.min(100, Math.max(0, share * 100 || 0))}%`;

export const Meter = ({ label, share, mark, tone = 'idle' }: MeterProps) => (
  <span class="meter" role="img" aria-label={label} title={label} data-tone={tone}>
    <span style={{ width: toCssPercent(share) }} />
    {mark ? <i style={{ left: toCssPercent(mark) }} /> : null}
  </span>
);
