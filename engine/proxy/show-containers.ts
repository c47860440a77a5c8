/** Lists and inspects the engine's containers, with the cluster's own names for their networks. */
import { findNetwork, type EngineContainer, type Overlays } from '../overlays.js';
import { filters, filtersText } from '../http/query.js';
import { translated, type Question } from './translated.js';

/** Used for clients of the Docker API, and when a node shows its tasks' containers to managers. */
interface ContainerQuestion extends Question {
  overlays: Overlays;
  query: URLSearchParams;
}

export const listContainers = async (exchange: ContainerQuestion): Promise<undefined> => {
  const { overlays, url } = exchange;
  const wanted = await withEngineNames(exchange);
  return translated(exchange, (body) => overlays.translate(body as EngineContainer[]), wanted ?? url);
};

export const inspectContainer = (exchange: ContainerQuestion): Promise<undefined> =>
  translated(exchange, (body) => exchange.overlays.translate([body as EngineContainer]));

/**
 * For `docker ps --filter network=NAME`: the engine has its own id for the network, and sometimes its own name. Returns
 * the rewritten URL, or undefined if the request can be passed on unchanged.
 */
async function withEngineNames({ query, overlays, call }: ContainerQuestion): Promise<string | undefined> {
  const wanted = query.has('filters') ? filters(query) : {};
  if (!wanted.network) return undefined;
  const here = await overlays.here(call.signal);
  const values = wanted.network.values.map(
    (ref) => findNetwork(here.overlays, ref, (overlay) => overlay)?.engineName ?? ref,
  );
  const changed = new URLSearchParams(query);
  changed.set('filters', filtersText({ ...wanted, network: { values } }));
  return `/containers/json?${changed.toString()}`;
}
