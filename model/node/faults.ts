/**
 * The persistent faults that a node finds on its host, such as a broken container runtime, and reports to the managers
 * in its description.
 */
import type { NodeFault } from '../../proto/gen/swarm/v1/NodeFault.js';
import type { Node, NodeDescription } from '../../proto/types.js';

/**
 * Each code has a health rule of the same name, which shows the fault as a problem in `swarm status`. Only `degraded`
 * is shown as a mere note.
 */
export const FAULT_CODES = [
  'runtime_unavailable',
  'engine_rules_missing',
  'route_diverted',
  'firewall_refused',
  'network_failed',
  'daemon_failing',
  'host_check_failed',
  'former_swarm',
  'journal_damaged',
  'degraded',
] as const;
export type FaultCode = (typeof FAULT_CODES)[number];

/**
 * The host lacks the kernel's bridge filtering. This is a kind of `network_failed`, with a code of its own so that the
 * scheduler can recognize it.
 */
export const BRIDGE_FILTER_MISSING = 'bridge_filter_missing';

export interface KnownNodeFault extends NodeFault {
  code: FaultCode | typeof BRIDGE_FILTER_MISSING;
}

export const RUN_CHECK_ADVICE = 'Run "swarm check" on that host';

/** Returns the node's faults with this code. A node that is down has none, since its report is outdated. */
export function listNodeFaults({ description, status }: Node, code: FaultCode): NodeFault[] {
  if (!description || status.state === 'down') return [];
  return [...description.faults, ...listNetworkFaults(description)].filter((fault) => toKnownFaultCode(fault) === code);
}

/** Whether the node has reported that it cannot start containers. */
export function hasRuntimeFault({ description }: Node): boolean {
  return description?.faults.some(({ code }) => code === 'runtime_unavailable') ?? false;
}

export const findBridgeFilterFault = ({ description }: Node): NodeFault | undefined =>
  description?.faults.find(({ code }) => code === BRIDGE_FILTER_MISSING);

const toKnownFaultCode = ({ code }: NodeFault): FaultCode =>
  code === BRIDGE_FILTER_MISSING
    ? 'network_failed'
    : (FAULT_CODES.find((known) => known === code) ?? 'host_check_failed');

/**
 * Converts network problems to faults. They have their own fields in the node's description, which the scheduler reads.
 */
function listNetworkFaults({ network_problem, encryption_problem, wireguard_key }: NodeDescription): KnownNodeFault[] {
  const createFaults = (networks: string, detail: string): KnownNodeFault[] => [
    {
      code: 'network_failed',
      text: `tasks in ${networks} networks cannot start there`,
      detail,
      advice: RUN_CHECK_ADVICE,
    },
  ];
  if (network_problem !== '') return createFaults('overlay', network_problem);
  // Encryption is optional: for a host that never had a WireGuard key, this is not a fault.
  return wireguard_key !== '' && encryption_problem !== '' ? createFaults('encrypted', encryption_problem) : [];
}
