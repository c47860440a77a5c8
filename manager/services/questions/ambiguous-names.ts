/**
 * Asks before a short DNS name that a service calls begins to mean services of several stacks. Chance would decide
 * whether a request reaches production or staging.
 */
import { formatShortList } from '../../../lib/short-list.js';
import { findAmbiguousNames } from '../../../model/network/ambiguous-names.js';
import { listClusterNetworks } from '../../../model/network/needs.js';
import { createQuestion } from '../../../model/questions/question.js';
import { computeNamingKey } from '../../../model/warnings/ambiguous-names.js';
import type { ConfigReference } from '../../../proto/gen/swarm/v1/ConfigReference.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { withStoredIds } from '../../rules/validate/against-stored.js';
import type { StoreView } from '../../store/types.js';
import type { QuestionRule } from './context.js';

export const findNewAmbiguousNames: QuestionRule = ({ services, removed }, { view }) => {
  const changed = services
    .map(({ spec, before }) => ({ spec: withStoredIds(view, spec), before }))
    .filter(({ spec }) => listClusterNetworks(spec.task_template).length > 0)
    .filter(({ spec, before }) => !before || computeNamingKey(spec) !== computeNamingKey(before))
    .map(({ spec }) => spec);
  if (changed.length === 0) return [];
  const changedNames = changed.map(({ name }) => name);
  const replaced = new Set([...removed, ...changedNames]);
  // The callers of a changed service share a network with it, and the other holders of its names one with a caller.
  const stored = listNeighbors(view, [...changed, ...listNeighbors(view, changed)]);
  const lookups = {
    getNetworkName: (target: string) => view.networks.get(target)?.spec.name ?? target,
    readConfig: ({ config_name }: ConfigReference) => view.configs.byName(config_name)?.spec.data.toString() ?? '',
  };
  const ambiguous = findAmbiguousNames([...stored.filter(({ name }) => !replaced.has(name)), ...changed], lookups);
  const known = ambiguous.length > 0 ? findAmbiguousNames(stored, lookups) : [];
  return ambiguous.flatMap(({ name, networks, services: holders, callers }) => {
    const added = callers.filter((caller) => !known.some((old) => old.name === name && old.callers.includes(caller)));
    if (added.length === 0) return [];
    // What another stack's variables mention is not the user's to know.
    const own = formatShortList(added.filter((caller) => changedNames.includes(caller)));
    const text = `in network ${networks.join(', ')}, the name "${name}" (${formatShortList(holders, 3)}) becomes ambiguous for ${own || 'a service of another stack'}. Calls from there need full names`;
    return createQuestion('AMBIGUOUS_NAME', [name], text);
  });
};

/** Returns the stored services in the networks of `specs`. */
function listNeighbors(view: StoreView, specs: readonly ServiceSpec[]): ServiceSpec[] {
  const networks = new Set(
    specs.flatMap((spec) => listClusterNetworks(spec.task_template).map(({ target }) => target)),
  );
  const services = new Set([...networks].flatMap((id) => [...view.services.byNetwork(id)]));
  return [...services].map(({ spec }) => spec);
}
