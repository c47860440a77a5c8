import { SwarmError } from '../../../lib/errors.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { listDeployRouteNotes } from '../../render/route.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

/**
 * After a change: prints the addresses at which the cluster's reverse proxy serves the routes (host names and paths) of
 * these services, and what the routes still lack. With `onlyIfPending`, prints nothing if they lack nothing.
 */
export async function printRouteStatus(
  app: App,
  specs: readonly ServiceSpec[],
  { onlyIfPending = false } = {},
): Promise<void> {
  const names = new Set(specs.filter(({ routes }) => routes.length > 0).map(({ name }) => name));
  if (names.size === 0) return;
  try {
    const response = await app.cluster.listRoutes({});
    const routes = response.routes.filter(({ service_name }) => names.has(service_name));
    for (const note of listDeployRouteNotes({ ...response, routes }, app.io.clock.now(), { onlyIfPending }))
      app.io.err(`${note}\n`);
  } catch (error) {
    // Only warn, because the change itself has succeeded.
    if (!(error instanceof SwarmError)) throw error;
    printWarning(app.io, createWarning('route_state_unknown', `cannot tell the state of the routes: ${error.message}`));
  }
}
