/**
 * The client-side router. The URL holds the selected object, the filters and the time range, so that a shared link
 * shows the same view.
 */
import { computed, signal } from '@preact/signals';

const current = signal(new URL(location.href));

export const path = computed(() => current.value.pathname);

/** Returns "" if the URL has no such parameter. */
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

/** `since` and `until` are RFC 3339 times. `since` may also be a duration such as "6h". */
type Range = { since?: string | undefined; until?: string | undefined };

/** Builds the URL of each view. */
export const to = {
  service: named('/services'),
  stack: named('/stacks'),
  node: named('/nodes'),
  network: named('/networks'),
  volume: named('/volumes'),
  /** `task`: the id of a task whose details are open. */
  map: (params: { service?: string; stack?: string; task?: string } = {}) => at('/map', params),
  /** `q`: the filter text. */
  routes: (params: { q?: string } = {}) => at('/routes', params),
  backupSets: (params: { q?: string } = {}) => at('/backup-sets', params),
  deploy: (params: { stack?: string } = {}) => at('/deploy', params),
  /** `subject`: the name of a service, stack or node. */
  timeline: (params: { subject?: string | undefined } & Range = {}) => at('/timeline', params),
  /** `task`: a task id. `at`: the time to scroll to. */
  logs: (params: { service?: string; stack?: string; task?: string; at?: string }) => at('/logs', params),
};

export function go(address: string): void {
  const isOtherView = new URL(address, location.origin).pathname !== location.pathname;
  history.pushState(null, '', address);
  current.value = new URL(location.href);
  if (isOtherView) scrollTo(0, 0);
}

/** Returns the current URL with these query parameters changed. An empty value removes a parameter. */
export const addressWith = (params: Params): string => withParams(new URL(current.value), params);

/** Changes query parameters without adding an entry to the browser's history, for example while the user types. */
export function setParams(params: Params): void {
  history.replaceState(null, '', addressWith(params));
  current.value = new URL(location.href);
}

/** Handles clicks on internal links, and the browser's Back button, without reloading the page. */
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
