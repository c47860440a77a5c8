import { SwarmError } from '../../../lib/errors.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { servedNotes } from '../../render/route.js';

/** Says where the routes of these services are served, and what is still missing. */
export async function tellWhereServed(app: App, specs: readonly ServiceSpec[]): Promise<void> {
  const names = new Set(specs.filter(({ routes }) => routes.length > 0).map(({ name }) => name));
  if (names.size === 0) return;
  try {
    const all = await app.cluster.listRoutes({});
    const routes = all.routes.filter(({ service_name }) => names.has(service_name));
    for (const note of servedNotes({ ...all, routes }, app.io.clock.now())) app.io.err(`${note}\n`);
  } catch (error) {
    // The change itself has succeeded.
    if (!(error instanceof SwarmError)) throw error;
    app.io.err(`Warning: cannot tell the state of the routes: ${error.message}\n`);
  }
}
