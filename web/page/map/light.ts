/** Whose tasks stand out: those of the service or stack that the user points at, or else has chosen. */
import { computed, signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { param, setParams } from '../address.js';
import { clock } from '../link/time.js';
import { roster } from './roster.js';

/** Either may be "". */
export interface Target {
  service: string;
  stack: string;
}

/** A pointer that only passes by must not make the map flash. */
const REST: Millis = 180;

const pointed = signal<Target | undefined>(undefined);
let resting: Cancel | undefined;

export function pointAt(target?: Partial<Target>): void {
  resting?.();
  resting = clock.after(REST, () => (pointed.value = target && { service: '', stack: '', ...target }));
}

export const chosen = (): Target => ({ service: param('service'), stack: param('stack') });

export function choose(target: Partial<Target>): void {
  resting?.();
  pointed.value = undefined;
  setParams({ service: '', stack: '', ...target });
}

function servicesOf(target: () => Target) {
  // By way of a text, so that the set is only replaced when its members change.
  const ids = computed(() => {
    const { service, stack } = target();
    const members = roster.value.filter((each) => each.name === service || (stack !== '' && each.stack === stack));
    return members.map(({ id }) => id).join(' ');
  });
  return computed(() => (ids.value === '' ? undefined : new Set(ids.value.split(' '))));
}

/** Ids of services. Undefined: none. */
export const chosenServices = servicesOf(chosen);
const litServices = servicesOf(() => pointed.value ?? chosen());

export const isDimmed = (serviceId: string): boolean => litServices.value?.has(serviceId) === false;
