/** The current time by the server's clock, since the clock of a phone or a laptop may be wrong. */
import { signal } from '@preact/signals';
import { SystemClock, type Millis } from '../../../lib/clock.js';

export const clock = new SystemClock();

let offset: Millis = 0;

export const getServerTime = (): Millis => clock.now() + offset;

/** Updated every second, so a component that reads it re-renders every second. */
export const now = signal(getServerTime());

export function setServerTime(time: Millis): void {
  offset = time - clock.now();
}

export function startTicking(): void {
  now.value = getServerTime();
  clock.after(1_000, startTicking);
}
