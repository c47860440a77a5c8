/** Maintenance mode: the nodes' HTTP reverse proxies answer all requests for a host name with a static page. */
import type { Cluster } from '../../proto/types.js';

export const getMaintenanceHosts = (cluster: Pick<Cluster, 'maintenance'> | undefined): ReadonlySet<string> =>
  new Set(cluster?.maintenance.map(({ host }) => host));

/** Returns the hosts whose maintenance has begun, has ended, or whose page has changed. */
export function listMaintenanceChanges(before: Cluster | undefined, after: Cluster): string[] {
  const getPagesByHost = (cluster?: Cluster) => new Map(cluster?.maintenance.map(({ host, page }) => [host, page]));
  const [oldPages, newPages] = [getPagesByHost(before), getPagesByHost(after)];
  return [...new Set([...oldPages.keys(), ...newPages.keys()])].filter(
    (host) => oldPages.get(host) !== newPages.get(host),
  );
}

/** Returns a page that shows the message as plain text. */
export function renderMaintenancePage(message = 'This site is down for maintenance. Please try again soon.'): string {
  const text = message.replace(/[&<>\n]/g, (character) => `&#${character.charCodeAt(0)};`);
  return `<!doctype html>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Maintenance</title>
<p style="max-width:32em;margin:30vh auto 0;padding:0 1em;font:1.25em/1.5 system-ui,sans-serif;text-align:center;white-space:pre-line">${text}</p>
`;
}
