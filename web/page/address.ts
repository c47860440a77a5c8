/** The address of the view. It holds the object, the filters and the range of time, so that a link shows the same. */
import { computed, signal } from '@preact/signals';

const current = signal(new URL(location.href));

export const path = computed(() => current.value.pathname);

/** Returns "" if the address has no such parameter. */
export const param = (name: string): string => current.value.searchParams.get(name) ?? '';

type Params = Record<string, string | number | undefined>;

function withParams(url: URL, params: Params): string {
  for (const [name, value] of Object.entries(params)) {
    if (value === undefined || value === '') url.searchParams.delete(name);
    else url.searchParams.set(name, String(value));
  }
  return url.pathname + url.search;
}

const at = (place: string, params: Params = {}): string => withParams(new URL(place, location.origin), params);
const named = (place: string) => (name: string, params?: Params) => at(`${place}/${encodeURIComponent(name)}`, params);

/** `since` and `until` are times in RFC 3339, or `since` is a span such as "6h". */
type Range = { since?: string | undefined; until?: string | undefined };

export const to = {
  service: named('/services'),
  stack: named('/stacks'),
  node: named('/nodes'),
  network: named('/networks'),
  volume: named('/volumes'),
  /** `task`: the id of a task whose details are open. */
  map: (params: { service?: string; stack?: string; task?: string } = {}) => at('/map', params),
  /** `q`: the words of the filter. */
  routes: (params: { q?: string } = {}) => at('/routes', params),
  backupSets: (params: { q?: string } = {}) => at('/backup-sets', params),
  deploy: (params: { stack?: string } = {}) => at('/deploy', params),
  /** `subject`: the name of a service, stack or node. */
  timeline: (params: { subject?: string | undefined } & Range = {}) => at('/timeline', params),
  /** `task`: an id. `at`: the time that the view opens at. */
  logs: (params: { service?: string; stack?: string; task?: string; at?: string }) => at('/logs', params),
};

export function go(address: string): void {
  const isOtherView = new URL(address, location.origin).pathname !== location.pathname;
  history.pushState(null, '', address);
  current.value = new URL(location.href);
  if (isOtherView) scrollTo(0, 0);
}

/** Returns the present address with other parameters. An empty value removes one. */
export const addressWith = (params: Params): string => withParams(new URL(current.value), params);

/** Changes parameters without an entry in the browser's history, as while the user types. */
export function setParams(params: Params): void {
  history.replaceState(null, '', addressWith(params));
  current.value = new URL(location.href);
}

/** Makes plain links within the page work without a new load. */
export function followLinks(): void {
  addEventListener('popstate', () => (current.value = new URL(location.href)));
  addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const isPlain = event.button === 0 && !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey);
    if (!link?.getAttribute('href')?.startsWith('/') || link.target || !isPlain || event.defaultPrevented) return;
    event.preventDefault();
    go(link.href);
  });
}
