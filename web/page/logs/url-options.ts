/** The options of the log view. All of them are stored in the URL. */
import { getQueryParam, setQueryParams } from '../router.js';
import type { LogInput } from './query.js';

export const LINE_FILTERS = [
  [undefined, 'All'],
  ['warn', 'Warnings'],
  ['error', 'Errors'],
  ['stderr', 'stderr'],
] as const;

export const getLineFilter = (): (typeof LINE_FILTERS)[number][0] =>
  LINE_FILTERS.find(([kind]) => kind === getQueryParam('only'))?.[0];

/**
 * The on/off options. `case`: the search matches case. `requests`: shows the reverse proxy's log of HTTP requests
 * instead of the tasks' output.
 */
const TOGGLE_DEFAULTS = { regex: false, case: false, requests: false, wrap: true, times: true };
export type LogToggle = keyof typeof TOGGLE_DEFAULTS;

export const isToggleOn = (name: LogToggle): boolean =>
  getQueryParam(name) === '' ? TOGGLE_DEFAULTS[name] : getQueryParam(name) === 'on';

export function flipToggle(name: LogToggle): void {
  const nonDefault = TOGGLE_DEFAULTS[name] ? 'off' : 'on';
  setQueryParams({ [name]: isToggleOn(name) === TOGGLE_DEFAULTS[name] ? nonDefault : undefined });
}

/** Builds the log query from the URL. `of` selects which log is read, and `at` is the time at which the view opens. */
export const readLogInput = (): LogInput => ({
  text: getQueryParam('q'),
  isPattern: isToggleOn('regex'),
  ignoresCase: !isToggleOn('case'),
  of: isToggleOn('requests') ? 'requests' : getLineFilter() === 'stderr' ? 'stderr' : 'output',
  since: getQueryParam('since'),
  until: getQueryParam('until'),
  at: getQueryParam('at'),
});
