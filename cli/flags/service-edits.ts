/**
 * Flags that edit the list-valued settings of a service, such as constraints, labels and ports. The exports add the
 * list flags of containers and routes. Each entry defines `--NAME` for `service create`, and `--NAME-add` and
 * `--NAME-rm` for `service update`.
 */
import { swarmError } from '../../lib/errors.js';
import type { PlacementPreference } from '../../proto/gen/swarm/v1/PlacementPreference.js';
import { containerEdits } from './container-edits.js';
import { EXTENDED_FLAGS_HEADING } from './extended-flags.js';
import { withHelpGroup } from './define.js';
import { ensureEndpointSpec, ensureNetworkChange, ensurePlacement, ensureResources } from './draft.js';
import {
  buildCreateFlags,
  isSame,
  upsertBy,
  removeMatching,
  removeKeys,
  union,
  buildUpdateFlags,
  type ListEdit,
} from './edit.js';
import { parseDependency, parseGenericResource } from './list-values.js';
import { parseNetwork } from './network.js';
import { parsePairs, splitPair } from './pairs.js';
import { parsePublishFlag, removePorts, getPortKey } from './port.js';
import { routeEdit } from './route.js';

const dependencyEdit: ListEdit = {
  name: 'depends-on',
  valueName: 'service[:condition]',
  help: 'Start tasks only when the named service is started, healthy or completed (default started)',
  addHelp: 'Add or change a dependency: tasks start only when the named service is started, healthy or completed',
  rmValueName: 'service',
  rmHelp: 'Remove a service from the dependencies',
  add: (draft, values, flag) => {
    const added = values.map((value) => parseDependency(flag, value));
    draft.spec.depends_on = upsertBy(draft.spec.depends_on, added, ({ service }) => service);
  },
  remove: (draft, names) => removeMatching(draft.spec.depends_on, names, (name, { service }) => name === service),
};

/**
 * `add` and `remove` change `draft`, the service spec that the command is building. `remove` returns the values that
 * matched nothing.
 */
const serviceEdits: readonly ListEdit[] = [
  {
    name: 'constraint',
    valueName: 'list',
    help: 'Placement constraints',
    addHelp: 'Add or update a placement constraint',
    rmValueName: 'list',
    rmHelp: 'Remove a constraint',
    add: (draft, values) => (ensurePlacement(draft).constraints = union(ensurePlacement(draft).constraints, values)),
    remove: (draft, values) => removeMatching(draft.spec.task_template.placement?.constraints ?? [], values, isSame),
  },
  {
    name: 'generic-resource',
    valueName: 'list',
    help: 'User defined resources',
    addHelp: 'Add a Generic resource',
    rmValueName: 'list',
    rmHelp: 'Remove a Generic resource',
    add: (draft, values, flag) => {
      const reserved = ensureResources(draft, 'reservations');
      const added = values.map((value) => parseGenericResource(flag, value));
      const kinds = new Set(added.map(getResourceKind));
      if (kinds.size < added.length) {
        throw swarmError('INVALID_FIELD', { field: flag, value: values.join(' '), expected: 'each kind once' });
      }
      reserved.generic_resources = upsertBy(reserved.generic_resources, added, getResourceKind);
    },
    remove: (draft, kinds) => {
      const generic_resources = draft.spec.task_template.resources?.reservations?.generic_resources ?? [];
      const [unmatched] = removeMatching(
        generic_resources,
        kinds,
        (kind, resource) => kind === getResourceKind(resource),
      );
      if (unmatched === undefined) return [];
      throw swarmError('USAGE', { why: `could not find generic-resource \`${unmatched}\` to remove it` }); // as in Docker
    },
  },
  {
    name: 'label',
    short: 'l',
    valueName: 'list',
    help: 'Service labels',
    addHelp: 'Add or update a service label',
    rmValueName: 'list',
    rmHelp: 'Remove a label by its key',
    add: (draft, values, flag) => Object.assign(draft.spec.labels, parsePairs(flag, values)),
    remove: (draft, keys) => removeKeys(draft.spec.labels, keys),
  },
  {
    name: 'network',
    valueName: 'network',
    help: 'Network attachments',
    addHelp: 'Add a network',
    rmValueName: 'list',
    rmHelp: 'Remove a network',
    add: (draft, values, flag) =>
      ensureNetworkChange(draft).add.push(...values.map((value) => parseNetwork(flag, value))),
    remove: (draft, refs) => {
      ensureNetworkChange(draft).remove.push(...refs);
      return []; // resolve-networks.ts warns instead, because it knows the ids
    },
  },
  {
    name: 'placement-pref',
    valueName: 'pref',
    help: 'Add a placement preference',
    addHelp: 'Add a placement preference',
    rmValueName: 'pref',
    rmHelp: 'Remove a placement preference',
    add: (draft, values, flag) =>
      ensurePlacement(draft).preferences.push(...values.map((value) => parsePreference(flag, value))),
    remove: (draft, values, flag) => {
      const parseSpreadDescriptor = (value: string) => parsePreference(flag, value).spread?.spread_descriptor;
      return removeMatching(
        draft.spec.task_template.placement?.preferences ?? [],
        values,
        (value, { spread }) => parseSpreadDescriptor(value) === spread?.spread_descriptor,
      );
    },
  },
  {
    name: 'publish',
    short: 'p',
    valueName: 'port',
    help: 'Publish a port as a node port',
    addHelp: 'Add or update a published port',
    rmValueName: 'port',
    rmHelp: 'Remove a published port by its target port',
    add: (draft, values, flag) => {
      const added = values.flatMap((value) => parsePublishFlag(flag, value));
      ensureEndpointSpec(draft).ports = upsertBy(ensureEndpointSpec(draft).ports, added, getPortKey);
    },
    remove: (draft, values, flag) =>
      removePorts(draft.spec.endpoint_spec?.ports ?? [], values, { flag, published: draft.published }),
  },
];

const getResourceKind = ({
  discrete_resource_spec: counted,
  named_resource_spec: named,
}: GenericResourceLike): string => counted?.kind ?? named?.kind ?? '';
interface GenericResourceLike {
  discrete_resource_spec?: { kind: string } | null;
  named_resource_spec?: { kind: string } | null;
}

function parsePreference(flag: string, value: string): PlacementPreference {
  const [strategy, spread_descriptor] = splitPair(value);
  if (strategy !== 'spread' || spread_descriptor === '') {
    throw swarmError('INVALID_FIELD', {
      field: flag,
      value,
      expected: 'spread=node.labels.<name> (only spread is supported)',
    });
  }
  return { spread: { spread_descriptor } };
}

const dockerEdits = [...containerEdits, ...serviceEdits];
/** Flags that Docker does not have. */
const extendedEdits = [dependencyEdit, routeEdit];
export const createListFlags = [
  ...buildCreateFlags(dockerEdits),
  ...withHelpGroup(EXTENDED_FLAGS_HEADING, buildCreateFlags(extendedEdits)),
];
export const updateListFlags = [
  ...buildUpdateFlags(dockerEdits),
  ...withHelpGroup(EXTENDED_FLAGS_HEADING, buildUpdateFlags(extendedEdits)),
];
