/** For tests: messages that only a manipulated agent can send, each with the field that is false. */
import { limits } from '../../lib/limits.js';
import type { AgentMessageInput } from '../../proto/gen/swarm/v1/AgentMessage.js';
import type { TaskStatusInput } from '../../proto/gen/swarm/v1/TaskStatus.js';

export const reported = (status: TaskStatusInput): AgentMessageInput => ({
  status_report: { updates: [{ task_id: 'a', status: { state: 'running', ...status } }] },
});

/** `attachable` and `closed`: ids of a network that accepts containers started by hand, and of one that does not. */
export function forgedMessages(networks: {
  attachable: string;
  closed: string;
}): [field: string, message: AgentMessageInput][] {
  const { attachable: network_id, closed } = networks;
  const container = {
    network_id,
    container_id: 'c1',
    name: 'shell',
    addresses: ['192.0.2.1'],
    mac: '0a:00:00:00:00:01',
  };
  const attached = (false_: object): AgentMessageInput => ({ attached: { containers: [{ ...container, ...false_ }] } });
  return [
    ['data_path_addr', { description: { data_path_addr: '10.0.0.2\nnetns exec x sh' } }],
    ['data_path_addr', { description: { data_path_addr: 'fe80::1%eth0' } }],
    ['data_path_addr', { description: { data_path_addr: '127.0.0.1' } }],
    ['data_path_addr', { description: { data_path_addr: '0.0.0.0' } }],
    ['data_path_addr', { description: { data_path_addr: '224.0.0.1' } }],
    ['docker_api', { description: { docker_api: '10.0.0.2:2376 ca=/x' } }],
    ['emulation.architectures', { description: { emulation: { architectures: ['a\nb'] } } }],
    ['hostname', { description: { hostname: 'a\nb' } }],
    ['hostname', { description: { hostname: 'x'.repeat(300) } }],
    ['engine.labels', { description: { engine: { labels: { a: 'x'.repeat(limits.node_description_bytes_max) } } } }],
    ['resources.memory_bytes', { description: { resources: { memory_bytes: -1 } } }],
    ['attached.containers.mac', attached({ mac: '0a:00:00:00:00:01 dev lo\nlink' })],
    ['attached.containers.addresses', attached({})],
    ['attached.containers.addresses', attached({ addresses: ['x'] })],
    ['attached.containers.container_id', attached({ container_id: 'task/network' })],
    ['attached.containers.network_id', attached({ network_id: closed })],
    ['status_report.updates.status.timestamp', reported({ timestamp: 'soon' })],
    ['status_report.updates.status.state', reported({ state: 'orphaned' })],
    ['status_report.updates.status.port_status.host_ip', reported({ port_status: [{ host_ip: '\x1b[2J' }] })],
    ['sample.host.use.cpu', { sample: { host: { use: { cpu: NaN } } } }],
    ['sample.host.state_disk.used', { sample: { host: { state_disk: { used: -1 } } } }],
    ['sample.tasks.use.memory', { sample: { tasks: [{ task_id: 'a', use: { memory: 1e300 } }] } }],
    [
      'sample.tasks',
      { sample: { tasks: Array.from({ length: limits.sample_tasks_max + 1 }, () => ({ task_id: 'a' })) } },
    ],
    ['network_report.check_id', { network_report: { check_id: 'a b' } }],
  ];
}
