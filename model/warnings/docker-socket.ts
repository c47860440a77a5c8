/**
 * Warns about mounts of Docker's socket. Under Compose, a proxy or a log collector sees all containers through that
 * socket. In a swarm, it sees only the containers of one node.
 */
import { collectItems } from '../../lib/listing.js';
import type { ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import { createWarning, type Warning } from './warning.js';

const SOCKETS = ['/var/run/docker.sock', '/run/docker.sock'];

/**
 * Warns once, when a service of a stack gets the socket. `before` is the service's spec before the change, or null if
 * it is new.
 */
export async function listDockerSocketWarnings(
  { services }: ProposedChanges,
  { cluster, call }: WarningRuleAccess,
): Promise<Warning[]> {
  const added = services.filter(({ spec, before }) => expectsOneHost(spec) && !(before && expectsOneHost(before)));
  if (added.length === 0) return [];
  const nodes = await collectItems((await cluster.listNodes({ filters: {} }, call)).nodes);
  if (nodes.length < 2) return [];
  return added.map(({ spec }) =>
    createWarning(
      'docker_socket_of_one_node',
      `${spec.name}: through docker.sock, it lists and starts containers only on its own node, which may be any. ` +
        'Use "mode: global" under deploy to run it on every node, or a constraint to choose one',
    ),
  );
}

/**
 * Whether a stack's service mounts the socket, and seems to be written for a single host. A placement constraint or the
 * global mode shows that its author had a cluster in mind.
 */
function expectsOneHost({ labels, mode, task_template: { container_spec, placement } }: ServiceSpec): boolean {
  if (labels[STACK_LABEL] === undefined || mode.global || mode.global_job || placement?.constraints.length)
    return false;
  return container_spec.mounts.some(({ type, source }) => type === 'bind' && SOCKETS.includes(source));
}
