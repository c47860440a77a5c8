/** Decides which backup sets are pinned: they stay until a fixed time, however many sets follow them. Pure. */
import { formatRfc3339, parseTime, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { SetPin, StackBackup } from '../../proto/types.js';
import { truncateToSecond } from '../volume/spans.js';

type PinRecord = Pick<StackBackup, 'pins' | 'upgrade_sets'>;

const PIN_DURATIONS: Record<SetPin['cause'], Millis> = {
  request: limits.set_pinned_ms,
  upgrade: limits.set_pinned_ms,
  removal: limits.retired_repository_ms,
};

export const getPinExpiry = ({ cause, since }: SetPin): Millis => parseTime(since) + PIN_DURATIONS[cause];

/** Returns the pins that hold now, the last to expire last. A set may have several. */
export function listPins(record: PinRecord | undefined, now: Millis): SetPin[] {
  // The set that undoes an upgrade stays even if the stack has its own `keep`.
  const undoing = (record?.upgrade_sets ?? []).map(({ id, time }): SetPin => ({
    set: id,
    cause: 'upgrade',
    since: time,
  }));
  return [...(record?.pins ?? []), ...undoing]
    .filter((pin) => now < getPinExpiry(pin))
    .sort((a, b) => getPinExpiry(a) - getPinExpiry(b));
}

/** Each cause has its own limit, so that frequent deploys do not push out a set that somebody has requested. */
export function addPin(pins: readonly SetPin[], pin: Omit<SetPin, 'since'>, now: Millis): SetPin[] {
  const valid = pins.filter((each) => now < getPinExpiry(each));
  const alike = valid.filter(({ cause, set }) => cause === pin.cause && set !== pin.set);
  return [
    ...valid.filter(({ cause }) => cause !== pin.cause),
    ...[...alike, { ...pin, since: formatRfc3339(now) }].slice(-limits.set_pins_max),
  ];
}

const PIN_CAUSES: Record<SetPin['cause'], string> = {
  request: 'requested',
  upgrade: 'before an upgrade',
  removal: 'before the removal',
};

export const formatPinExpiry = (pin: SetPin): string => truncateToSecond(formatRfc3339(getPinExpiry(pin)));

/** Returns for example "requested, until 2027-01-24T08:00:00Z". */
export const describePin = (pin: SetPin): string => `${PIN_CAUSES[pin.cause]}, until ${formatPinExpiry(pin)}`;
