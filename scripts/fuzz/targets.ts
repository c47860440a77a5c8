import { must } from '../../lib/assert.js';
import type { Target } from './inputs.js';

/** Loaded on demand, since a process needs only one of them. */
const TARGETS: Readonly<Record<string, () => Promise<Target>>> = {
  json: async () => (await import('./targets/json.js')).json,
  query: async () => (await import('./targets/query.js')).query,
  dns: async () => (await import('./targets/dns.js')).dns,
  zone: async () => (await import('./targets/zone.js')).zone,
  logs: async () => (await import('./targets/logs.js')).logs,
  template: async () => (await import('./targets/template.js')).template,
};

export const TARGET_NAMES: readonly string[] = Object.keys(TARGETS);
export const loadTarget = (name: string): Promise<Target> => must(TARGETS[name], `target ${name}`)();
