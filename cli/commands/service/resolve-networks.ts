/** Resolves the network names that users give to the ids that specifications contain. */
import { swarmError } from '../../../lib/errors.js';
import { suggestIds, suggestName } from '../../../lib/suggestion.js';
import { isEngineNetwork } from '../../../stackfiles/engine-networks.js';
import type { Network } from '../../../proto/types.js';
import type { App } from '../../app.js';
import type { ServiceDraft } from '../../flags/draft.js';
import { formatUnmatchedWarning } from '../../flags/edit.js';
import { listNetworks } from '../shared.js';

/**
 * Applies the network flags to the specification, in Docker's order. Throws NOT_FOUND, with Docker's message, if a
 * network does not exist.
 */
export async function resolveNetworks(app: App, { spec, networks, warnings }: ServiceDraft): Promise<void> {
  if (!networks) return;
  const allNetworks = await listNetworks(app);
  const removed = new Map(networks.remove.map((ref) => [resolveNetworkId(ref, allNetworks), ref]));
  for (const [id, ref] of removed) {
    if (spec.task_template.networks.some(({ target }) => target === id)) continue;
    warnings.push(formatUnmatchedWarning('--network-rm', ref));
  }
  const attached = spec.task_template.networks.filter(({ target }) => !removed.has(target));
  for (const network of networks.add) {
    const target = resolveNetworkId(network.target, allNetworks);
    if (attached.some((other) => other.target === target)) {
      throw swarmError('USAGE', { why: `service is already attached to network ${network.target}` });
    }
    attached.push({ ...network, target });
  }
  spec.task_template.networks = attached.sort((a, b) => (a.target < b.target ? -1 : 1));
}

/** Returns the id for a name, an id, or an id prefix. The engine's built-in networks are referenced by name instead. */
function resolveNetworkId(ref: string, allNetworks: readonly Network[]): string {
  const exact = allNetworks.find(({ id }) => id === ref) ?? allNetworks.find(({ spec }) => spec.name === ref);
  if (exact) return exact.id;
  if (isEngineNetwork(ref)) return ref;
  const matches = ref === '' ? [] : allNetworks.filter(({ id }) => id.startsWith(ref));
  const [found] = matches;
  if (!found) {
    const names = allNetworks.map(({ spec }) => spec.name);
    throw swarmError('NOT_FOUND', { kind: 'network', ref }, { suggestion: suggestName(ref, names) });
  }
  if (matches.length > 1) {
    const suggestion = suggestIds(
      ref,
      matches.map(({ id, spec }) => ({ id, name: spec.name })),
    );
    throw swarmError('AMBIGUOUS', { kind: 'network', ref, count: matches.length }, { suggestion });
  }
  return found.id;
}
