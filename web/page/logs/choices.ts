/** The options of the log view. All of them are stored in the URL. */
import { param, setParams } from '../address.js';
import type { Written } from './query.js';

export const KINDS = [
  [undefined, 'All'],
  ['warn', 'Warnings'],
  ['error', 'Errors'],
  ['stderr', 'stderr'],
] as const;

export const chosenKind = (): (typeof KINDS)[number][0] => KINDS.find(([kind]) => kind === param('only'))?.[0];

const DEFAULTS = { regex: false, case: false, requests: false, wrap: true, times: true };
export type Switch = keyof typeof DEFAULTS;

export const isOn = (name: Switch): boolean => (param(name) === '' ? DEFAULTS[name] : param(name) === 'on');

export function toggle(name: Switch): void {
  const other = DEFAULTS[name] ? 'off' : 'on';
  setParams({ [name]: isOn(name) === DEFAULTS[name] ? other : undefined });
}

export const written = (): Written => ({
  text: param('q'),
  isPattern: isOn('regex'),
  ignoresCase: !isOn('case'),
  of: isOn('requests') ? 'requests' : chosenKind() === 'stderr' ? 'stderr' : 'output',
  since: param('since'),
  until: param('until'),
  at: param('at'),
});
