/**
 * Serves `docker ps` and `docker inspect` from the engine. The engine knows each overlay network only as a local
 * bridge, so the responses are rewritten to show the cluster's names and ids of these networks.
 */
import { findNetwork, type EngineContainer, type OverlayTranslator } from '../overlays.js';
import { parseFilters, formatFilters } from '../http/query.js';
import { forwardTranslated, type EngineQueryContext } from './translate.js';

/** A request from a client of the Docker API, or from a manager that asks this node about its tasks' containers. */
interface ContainerQueryContext extends EngineQueryContext {
  overlays: OverlayTranslator;
  query: URLSearchParams;
}

export const listContainers = async (context: ContainerQueryContext): Promise<undefined> => {
  const { overlays, url } = context;
  const rewrittenUrl = await translateNetworkFilter(context);
  return forwardTranslated(context, (body) => overlays.translate(body as EngineContainer[]), rewrittenUrl ?? url);
};

export const inspectContainer = (context: ContainerQueryContext): Promise<undefined> =>
  forwardTranslated(context, (body) => context.overlays.translate([body as EngineContainer]));

/**
 * For `docker ps --filter network=NAME`: the engine has its own id for the network, and sometimes its own name. Returns
 * the rewritten URL, or undefined if the request can be passed on unchanged.
 */
async function translateNetworkFilter({ query, overlays, call }: ContainerQueryContext): Promise<string | undefined> {
  const requestedFilters = query.has('filters') ? parseFilters(query) : {};
  if (!requestedFilters.network) return undefined;
  const networks = await overlays.listNetworks(call.signal);
  const values = requestedFilters.network.values.map(
    (ref) => findNetwork(networks.overlays, ref, (overlay) => overlay)?.engineName ?? ref,
  );
  const changed = new URLSearchParams(query);
  changed.set('filters', formatFilters({ ...requestedFilters, network: { values } }));
  return `/containers/json?${changed.toString()}`;
}
