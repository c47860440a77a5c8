/**
 * Decides which tasks the cluster map highlights: those of the service or stack that the user hovers over, or else has
 * selected.
 */
import { computed, signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { getQueryParam, setQueryParams } from '../router.js';
import { clock } from '../link/time.js';
import { orderedServices } from './service-order.js';

/** The name of a service or of a stack. The one that does not apply is "". */
export interface HighlightTarget {
  service: string;
  stack: string;
}

/** A pointer that only passes over a service must not make the map flash. */
const HOVER_DELAY_MS: Millis = 180;

const hovered = signal<HighlightTarget | undefined>(undefined);
let cancelHoverTimer: Cancel | undefined;

export function setHoverTarget(target?: Partial<HighlightTarget>): void {
  cancelHoverTimer?.();
  cancelHoverTimer = clock.after(
    HOVER_DELAY_MS,
    () => (hovered.value = target && { service: '', stack: '', ...target }),
  );
}

export const getSelectedTarget = (): HighlightTarget => ({
  service: getQueryParam('service'),
  stack: getQueryParam('stack'),
});

export function selectTarget(target: Partial<HighlightTarget>): void {
  cancelHoverTimer?.();
  hovered.value = undefined;
  setQueryParams({ service: '', stack: '', ...target });
}

function computeServiceIds(getTarget: () => HighlightTarget) {
  // The ids are joined to a string first, so that the set is replaced only when its members change.
  const ids = computed(() => {
    const { service, stack } = getTarget();
    const members = orderedServices.value.filter(
      (candidate) => candidate.name === service || (stack !== '' && candidate.stack === stack),
    );
    return members.map(({ id }) => id).join(' ');
  });
  return computed(() => (ids.value === '' ? undefined : new Set(ids.value.split(' '))));
}

/** Undefined if no service is selected. */
export const selectedServiceIds = computeServiceIds(getSelectedTarget);
const highlightedServiceIds = computeServiceIds(() => hovered.value ?? getSelectedTarget());

/** Whether other services are highlighted, but not this one. If nothing is highlighted, nothing is dimmed. */
export const isDimmed = (serviceId: string): boolean => highlightedServiceIds.value?.has(serviceId) === false;
