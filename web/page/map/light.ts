/**
 * Decides which tasks the cluster map highlights: those of the service or stack that the user hovers over, or else has
 * selected.
 */
import { computed, signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { param, setParams } from '../address.js';
import { clock } from '../link/time.js';
import { roster } from './roster.js';

/** Either name may be "". */
export interface Target {
  service: string;
  stack: string;
}

/** A pointer that only passes over a service must not make the map flash. */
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
  // The ids are joined to a string first, so that the set is replaced only when its members change.
  const ids = computed(() => {
    const { service, stack } = target();
    const members = roster.value.filter((each) => each.name === service || (stack !== '' && each.stack === stack));
    return members.map(({ id }) => id).join(' ');
  });
  return computed(() => (ids.value === '' ? undefined : new Set(ids.value.split(' '))));
}

/** Undefined if no service is selected. */
export const chosenServices = servicesOf(chosen);
const litServices = servicesOf(() => pointed.value ?? chosen());

export const isDimmed = (serviceId: string): boolean => litServices.value?.has(serviceId) === false;
