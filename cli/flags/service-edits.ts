/**
 * Flags that edit the lists of a service and its placement, and the complete set of list flags. Each entry defines
 * `--NAME` for `service create`, and `--NAME-add` and `--NAME-rm` for `service update`.
 */
import { swarmError } from '../../lib/errors.js';
import type { PlacementPreference } from '../../proto/gen/swarm/v1/PlacementPreference.js';
import { containerEdits } from './container-edits.js';
import { BEYOND } from './beyond-flags.js';
import { grouped } from './define.js';
import { endpoint, networks, placement, resources } from './draft.js';
import { createFlags, isSame, replaceBy, takeOut, takeOutKeys, union, updateFlags, type Edit } from './edit.js';
import { parseDependency, parseGenericResource } from './names.js';
import { parseNetwork } from './network.js';
import { parsePairs, splitPair } from './pairs.js';
import { parsePorts, removePorts, portKey } from './port.js';
import { routeEdit } from './route.js';

const dependencyEdit: Edit = {
  name: 'depends-on',
  takes: 'service[:condition]',
  says: 'Start tasks only when the named service is started, healthy or completed (default started)',
  addSays: 'Add or change a dependency: tasks start only when the named service is started, healthy or completed',
  rmTakes: 'service',
  rmSays: 'Remove a service from the dependencies',
  add: (draft, values, flag) => {
    const added = values.map((value) => parseDependency(flag, value));
    draft.spec.depends_on = replaceBy(draft.spec.depends_on, added, ({ service }) => service);
  },
  remove: (draft, names) => takeOut(draft.spec.depends_on, names, (name, { service }) => name === service),
};

const serviceEdits: readonly Edit[] = [
  {
    name: 'constraint',
    takes: 'list',
    says: 'Placement constraints',
    addSays: 'Add or update a placement constraint',
    rmTakes: 'list',
    rmSays: 'Remove a constraint',
    add: (draft, values) => (placement(draft).constraints = union(placement(draft).constraints, values)),
    remove: (draft, values) => takeOut(draft.spec.task_template.placement?.constraints ?? [], values, isSame),
  },
  {
    name: 'generic-resource',
    takes: 'list',
    says: 'User defined resources',
    addSays: 'Add a Generic resource',
    rmTakes: 'list',
    rmSays: 'Remove a Generic resource',
    add: (draft, values, flag) => {
      const reserved = resources(draft, 'reservations');
      const added = values.map((value) => parseGenericResource(flag, value));
      const kinds = new Set(added.map(kindOf));
      if (kinds.size < added.length) {
        throw swarmError('INVALID_FIELD', { field: flag, value: values.join(' '), expected: 'each kind once' });
      }
      reserved.generic_resources = replaceBy(reserved.generic_resources, added, kindOf);
    },
    remove: (draft, kinds) => {
      const generic_resources = draft.spec.task_template.resources?.reservations?.generic_resources ?? [];
      const [missed] = takeOut(generic_resources, kinds, (kind, resource) => kind === kindOf(resource));
      if (missed === undefined) return [];
      throw swarmError('USAGE', { why: `could not find generic-resource \`${missed}\` to remove it` }); // as in Docker
    },
  },
  {
    name: 'label',
    short: 'l',
    takes: 'list',
    says: 'Service labels',
    addSays: 'Add or update a service label',
    rmTakes: 'list',
    rmSays: 'Remove a label by its key',
    add: (draft, values, flag) => Object.assign(draft.spec.labels, parsePairs(flag, values)),
    remove: (draft, keys) => takeOutKeys(draft.spec.labels, keys),
  },
  {
    name: 'network',
    takes: 'network',
    says: 'Network attachments',
    addSays: 'Add a network',
    rmTakes: 'list',
    rmSays: 'Remove a network',
    add: (draft, values, flag) => networks(draft).add.push(...values.map((value) => parseNetwork(flag, value))),
    remove: (draft, refs) => {
      networks(draft).remove.push(...refs);
      return []; // resolve-networks.ts warns instead, because it knows the ids
    },
  },
  {
    name: 'placement-pref',
    takes: 'pref',
    says: 'Add a placement preference',
    addSays: 'Add a placement preference',
    rmTakes: 'pref',
    rmSays: 'Remove a placement preference',
    add: (draft, values, flag) =>
      placement(draft).preferences.push(...values.map((value) => parsePreference(flag, value))),
    remove: (draft, values, flag) => {
      const spreadOf = (value: string) => parsePreference(flag, value).spread?.spread_descriptor;
      return takeOut(
        draft.spec.task_template.placement?.preferences ?? [],
        values,
        (value, { spread }) => spreadOf(value) === spread?.spread_descriptor,
      );
    },
  },
  {
    name: 'publish',
    short: 'p',
    takes: 'port',
    says: 'Publish a port as a node port',
    addSays: 'Add or update a published port',
    rmTakes: 'port',
    rmSays: 'Remove a published port by its target port',
    add: (draft, values, flag) => {
      const added = values.flatMap((value) => parsePorts(flag, value));
      endpoint(draft).ports = replaceBy(endpoint(draft).ports, added, portKey);
    },
    remove: (draft, values, flag) =>
      removePorts(draft.spec.endpoint_spec?.ports ?? [], values, { flag, published: draft.published }),
  },
];

const kindOf = ({ discrete_resource_spec: counted, named_resource_spec: named }: GenericResourceLike): string =>
  counted?.kind ?? named?.kind ?? '';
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

const edits = [...containerEdits, ...serviceEdits];
const ownEdits = [dependencyEdit, routeEdit];
export const createLists = [...createFlags(edits), ...grouped(BEYOND, createFlags(ownEdits))];
export const updateLists = [...updateFlags(edits), ...grouped(BEYOND, updateFlags(ownEdits))];
