/** Warns about settings that work in Compose's bridge network on one host, and not in an overlay network. */
import { formatShortList } from '../../lib/short-list.js';
import type { ServiceSpec } from '../../proto/types.js';
import { listClusterNetworks, usesMesh } from '../network/needs.js';
import type { ProposedChanges } from './proposal.js';
import { createWarning, prefixWarning, type Warning } from './warning.js';

/** Not a version (v224.0.0.1), and not a subnet, as in a list of forbidden addresses. */
const MULTICAST_ADDRESS = /(?<![\w.])2(?:2[4-9]|3\d)(?:\.\d{1,3}){3}(?![\w./])/;

const MAY_BE_INGRESS =
  'but with a published port or a route, that may mean the ingress network, where other services cannot connect';

function mentions({ task_template: task }: ServiceSpec, pattern: RegExp): boolean {
  const { command, args, env } = task.container_spec;
  return listClusterNetworks(task).length > 0 && [...command, ...args, ...env].some((text) => pattern.test(text));
}

const FINDINGS: readonly { applies: (spec: ServiceSpec) => boolean; text: Warning }[] = [
  {
    applies: (spec) => mentions(spec, MULTICAST_ADDRESS),
    text: createWarning(
      'multicast_address',
      'the settings name a multicast address, but multicast does not reach other nodes. Let members find each other by the name tasks.SERVICE',
    ),
  },
  {
    applies: (spec) => usesMesh(spec) && mentions(spec, /\beth0\b/),
    text: createWarning(
      'interface_name',
      `the settings name eth0, ${MAY_BE_INGRESS}. Listen on all addresses, and advertise the service's name`,
    ),
  },
  {
    applies: (spec) =>
      usesMesh(spec) && spec.task_template.container_spec.hostname === '' && mentions(spec, /\bhostname -i\b/),
    text: createWarning(
      'own_address_lookup',
      `the settings use "hostname -i", ${MAY_BE_INGRESS}. Set "hostname", and take the first address`,
    ),
  },
];

/** Warns once, when a service gets such a setting, since the program may not depend on it. */
export function listOverlayWarnings({ services }: ProposedChanges): Warning[] {
  return FINDINGS.flatMap(({ applies, text }) => {
    const names = services
      .filter(({ spec, before }) => applies(spec) && !(before && applies(before)))
      .map(({ spec }) => spec.name);
    return names.length > 0 ? prefixWarning(formatShortList(names), text) : [];
  });
}
