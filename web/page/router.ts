/**
 * The client-side router. The URL holds the selected object, the filters and the time range, so that a shared link
 * shows the same view.
 */
import { computed, signal } from '@preact/signals';

const currentUrl = signal(new URL(location.href));

export const currentPath = computed(() => currentUrl.value.pathname);

/** Returns "" if the URL has no such parameter. */
export const getQueryParam = (name: string): string => currentUrl.value.searchParams.get(name) ?? '';

type QueryParams = Record<string, string | number | undefined>;

function applyParams(url: URL, params: QueryParams): string {
  for (const [name, value] of Object.entries(params)) {
    if (value === undefined || value === '') url.searchParams.delete(name);
    else url.searchParams.set(name, String(value));
  }
  return url.pathname + url.search;
}

const buildUrl = (basePath: string, params: QueryParams = {}): string =>
  applyParams(new URL(basePath, location.origin), params);
const createUrlBuilder = (basePath: string) => (name: string, params?: QueryParams) =>
  buildUrl(`${basePath}/${encodeURIComponent(name)}`, params);

/** `since` and `until` are RFC 3339 times. `since` may also be a duration such as "6h". */
type TimeRangeParams = { since?: string | undefined; until?: string | undefined };

/** Builds the URL of each view. */
export const urls = {
  service: createUrlBuilder('/services'),
  stack: createUrlBuilder('/stacks'),
  node: createUrlBuilder('/nodes'),
  network: createUrlBuilder('/networks'),
  volume: createUrlBuilder('/volumes'),
  /** The view of all nodes with their tasks. `task`: the id of a task whose details are open. */
  map: (params: { service?: string; stack?: string; task?: string } = {}) => buildUrl('/map', params),
  /** `q`: the filter text. */
  routes: (params: { q?: string } = {}) => buildUrl('/routes', params),
  backupSets: (params: { q?: string } = {}) => buildUrl('/backup-sets', params),
  deploy: (params: { stack?: string } = {}) => buildUrl('/deploy', params),
  /** `subject`: the name of a service, stack or node. */
  timeline: (params: { subject?: string | undefined } & TimeRangeParams = {}) => buildUrl('/timeline', params),
  /** `task`: a task id. `at`: the time to scroll to. */
  logs: (params: { service?: string; stack?: string; task?: string; at?: string }) => buildUrl('/logs', params),
};

export function navigate(url: string): void {
  const isOtherView = new URL(url, location.origin).pathname !== location.pathname;
  history.pushState(null, '', url);
  currentUrl.value = new URL(location.href);
  if (isOtherView) scrollTo(0, 0);
}

/** Returns the current URL with these query parameters changed. An empty value removes a parameter. */
export const buildUrlWithParams = (params: QueryParams): string => applyParams(new URL(currentUrl.value), params);

/** Changes query parameters without adding an entry to the browser's history, for example while the user types. */
export function setQueryParams(params: QueryParams): void {
  history.replaceState(null, '', buildUrlWithParams(params));
  currentUrl.value = new URL(location.href);
}

/** Handles clicks on internal links, and the browser's Back button, without reloading the page. */
export function interceptLinks(): void {
  addEventListener('popstate', () => (currentUrl.value = new URL(location.href)));
  addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const isPlainClick = event.button === 0 && !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey);
    if (!link?.getAttribute('href')?.startsWith('/') || link.target || !isPlainClick || event.defaultPrevented) return;
    event.preventDefault();
    navigate(link.href);
  });
}
