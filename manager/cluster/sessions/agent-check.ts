/**
 * Validates every field that agents send, since other nodes act on these values. The types guarantee that each field of
 * each message has a rule. Long human-readable texts are truncated instead of rejected, since any program may write a
 * long error. The leader also compares the values with the cluster store (dispatcher/session-handler.ts). The fields
 * are documented in proto/*.proto. `anything` accepts every value of the field's type. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { TASK_STATE_ORDER } from '../../../model/task/state.js';
import { ANONYMOUS_CONTENTS } from '../../../model/volume/anonymous-content.js';
import { isAnonymousName } from '../../../model/volume/anonymous.js';
import {
  address,
  anything,
  textUpTo,
  fields,
  hardwareAddress,
  id,
  list,
  oneOf,
  optional,
  orEmpty,
  plainText,
  rule,
  formatForDisplay,
  subnet,
  integerBetween,
  wireguardKey,
  type FieldCheck,
  type FieldViolation,
} from '../../../proto/check.js';
import type { AnonymousMount } from '../../../proto/gen/swarm/v1/AnonymousMount.js';
import type { AgentHello } from '../../../proto/gen/swarm/v1/AgentHello.js';
import type { AgentMessage } from '../../../proto/gen/swarm/v1/AgentMessage.js';
import type { AttachedContainer } from '../../../proto/gen/swarm/v1/AttachedContainer.js';
import type { AttachedContainers } from '../../../proto/gen/swarm/v1/AttachedContainers.js';
import type { ContainerStatus } from '../../../proto/gen/swarm/v1/ContainerStatus.js';
import type { DiscreteGenericResource } from '../../../proto/gen/swarm/v1/DiscreteGenericResource.js';
import type { Emulation } from '../../../proto/gen/swarm/v1/Emulation.js';
import type { EncryptionStatus } from '../../../proto/gen/swarm/v1/EncryptionStatus.js';
import type { EngineDescription } from '../../../proto/gen/swarm/v1/EngineDescription.js';
import type { Farewell } from '../../../proto/gen/swarm/v1/Farewell.js';
import type { GenericResource } from '../../../proto/gen/swarm/v1/GenericResource.js';
import type { HostSubnet } from '../../../proto/gen/swarm/v1/HostSubnet.js';
import type { NamedGenericResource } from '../../../proto/gen/swarm/v1/NamedGenericResource.js';
import type { NetworkAck } from '../../../proto/gen/swarm/v1/NetworkAck.js';
import type { NetworkFact } from '../../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkPath } from '../../../proto/gen/swarm/v1/NetworkPath.js';
import type { NetworkPosition } from '../../../proto/gen/swarm/v1/NetworkPosition.js';
import type { NetworkReport } from '../../../proto/gen/swarm/v1/NetworkReport.js';
import type { NodeDescription } from '../../../proto/gen/swarm/v1/NodeDescription.js';
import type { NodeFault } from '../../../proto/gen/swarm/v1/NodeFault.js';
import type { OpenRequests } from '../../../proto/gen/swarm/v1/OpenRequests.js';
import type { OwnListener } from '../../../proto/gen/swarm/v1/OwnListener.js';
import type { PathStatus } from '../../../proto/gen/swarm/v1/PathStatus.js';
import type { Platform } from '../../../proto/gen/swarm/v1/Platform.js';
import type { PluginDescription } from '../../../proto/gen/swarm/v1/PluginDescription.js';
import type { PortConfig } from '../../../proto/gen/swarm/v1/PortConfig.js';
import type { ListeningPorts } from '../../../proto/gen/swarm/v1/ListeningPorts.js';
import type { PortListener } from '../../../proto/gen/swarm/v1/PortListener.js';
import type { ProxyObstacle } from '../../../proto/gen/swarm/v1/ProxyObstacle.js';
import type { ProxyStatus } from '../../../proto/gen/swarm/v1/ProxyStatus.js';
import type { Resources } from '../../../proto/gen/swarm/v1/Resources.js';
import type { StatusReport } from '../../../proto/gen/swarm/v1/StatusReport.js';
import type { TaskStatus } from '../../../proto/gen/swarm/v1/TaskStatus.js';
import type { TaskStatusUpdate } from '../../../proto/gen/swarm/v1/TaskStatusUpdate.js';
import type { TlsInfo } from '../../../proto/gen/swarm/v1/TlsInfo.js';
import type { TunnelDetour } from '../../../proto/gen/swarm/v1/TunnelDetour.js';
import type { WriteRecord } from '../../../proto/gen/swarm/v1/WriteRecord.js';
import { parseListenAddr } from '../../../proto/rpc/address.js';
import { usageSampleRules } from './sample-check.js';

/** Limit of a short name, such as that of a platform or a plugin. */
const NAME_BYTES_MAX = 255;
const TEXT_BYTES_MAX = 1024;
const shortName = plainText(NAME_BYTES_MAX);
const nonNegative = rule('zero or more', (n: number) => Number.isFinite(n) && n >= 0);
const port = integerBetween(0, 65_535);

const time = rule('a time, as in RFC 3339', (text: string) => text.length <= 64 && !Number.isNaN(parseTime(text)));

/** States that agents may report. Managers set the others. */
const AGENT_STATES = Object.keys(TASK_STATE_ORDER).filter((state) => !['new', 'pending', 'orphaned'].includes(state));

const genericResource = fields<GenericResource>({
  named_resource_spec: optional(fields<NamedGenericResource>({ kind: shortName, value: shortName })),
  discrete_resource_spec: optional(fields<DiscreteGenericResource>({ kind: shortName, value: nonNegative })),
});
const withinDescriptionSize = rule(
  `${limits.node_description_bytes_max} bytes at most in all`,
  (value: object) => Buffer.byteLength(JSON.stringify(value)) <= limits.node_description_bytes_max,
);

const digest = rule('a digest, as in join tokens', (text: string) => /^[0-9a-z]{50}$/.test(text));
const statusText = textUpTo(limits.status_text_bytes_max);

/**
 * Accepts exactly what the flag `swarmd --api` accepts, so that a node is never refused for an address that its own
 * daemon has allowed.
 */
const listenAddr = rule('an address with a port', (text: string) => {
  try {
    return parseListenAddr(text, '--api', 2376).port >= 0;
  } catch {
    return false;
  }
});

/**
 * The result of probing the overlay network path to another node. `carried` is the size of the largest probe packet
 * that got through.
 */
const networkPathRule = fields<NetworkPath>({
  node_id: id,
  port,
  encrypted: anything,
  mtu: nonNegative,
  carried: nonNegative,
  may_lack_icmp: anything,
});

const faultText = textUpTo(TEXT_BYTES_MAX);
const nodeFaultRule = fields<NodeFault>({ code: shortName, text: faultText, detail: faultText, advice: faultText });

/** A node's note that a service has run there with a writable volume or folder. */
const writeRecordRule = fields<WriteRecord>({
  service: anything,
  stack: anything,
  target: anything,
  volume: anything,
  path: anything,
  is_project_folder: anything,
  epoch: integerBetween(0, limits.data_epoch_max),
  last_write: time,
  in_use: anything,
  database: anything,
  has_database_file: anything,
  device: anything,
  data_folder: anything,
  start_epoch: integerBetween(0, limits.data_epoch_max),
  change_epoch: integerBetween(0, limits.data_epoch_max),
  former_name: anything,
});

/**
 * What a node reports about itself. `allowed` lists the host privileges that its administrator allows tasks, and `page`
 * is the address of its web UI. `shortcomings`, `faults` and `notice` describe problems of the node for users.
 */
const descriptionRule = fields<NodeDescription>({
  write_records: combineChecks(withinDescriptionSize, list(writeRecordRule, limits.write_records_max)),
  hostname: shortName,
  platform: optional(fields<Platform>({ architecture: shortName, os: shortName })),
  resources: optional(
    fields<Resources>({
      nano_cpus: nonNegative,
      memory_bytes: nonNegative,
      pids: nonNegative,
      generic_resources: combineChecks(withinDescriptionSize, list(genericResource, Infinity)),
    }),
  ),
  engine: optional(
    fields<EngineDescription>({
      engine_version: shortName,
      labels: withinDescriptionSize,
      plugins: combineChecks(
        withinDescriptionSize,
        list(fields<PluginDescription>({ type: shortName, name: shortName }), Infinity),
      ),
    }),
  ),
  emulation: optional(
    fields<Emulation>({ architectures: combineChecks(withinDescriptionSize, list(shortName, Infinity)) }),
  ),
  allowed: list(shortName, limits.node_allowed_max),
  data_path_addr: orEmpty(address),
  host_subnets: list(fields<HostSubnet>({ subnet, device: shortName, kind: anything }), limits.node_subnets_max),
  shortcomings: list(textUpTo(TEXT_BYTES_MAX), limits.node_shortcomings_max),
  faults: list(nodeFaultRule, limits.node_faults_max),
  tls_info: optional(fields<TlsInfo>({ issuer: orEmpty(digest), roots: list(digest, limits.node_roots_max) })),
  notice: statusText,
  wireguard_key: orEmpty(wireguardKey),
  swarm_version: shortName,
  boot_id: shortName,
  backups_evicted_at: shortName,
  feature_level: anything,
  network_problem: statusText,
  encryption_problem: statusText,
  encryption: optional(
    fields<EncryptionStatus>({
      state: oneOf(['unable', 'idle', 'ready']),
      problem: statusText,
      addresses: list(address, limits.tunnel_addresses_max),
      plain_peers: list(id, limits.plain_peers_reported_max),
      detours: list(fields<TunnelDetour>({ node_id: id, addr: address }), limits.tunnel_detours_reported_max),
    }),
  ),
  docker_api: combineChecks(shortName, orEmpty(listenAddr)),
  page: combineChecks(shortName, orEmpty(listenAddr)),
  listeners: combineChecks(
    withinDescriptionSize,
    list(fields<OwnListener>({ flag: shortName, address: shortName, port }), Infinity),
  ),
  data_path_mtu: nonNegative,
  paths: optional(
    fields<PathStatus>({ broken: list(networkPathRule, limits.network_paths_reported_max), reaches_nobody: anything }),
  ),
  proxy: optional(
    fields<ProxyStatus>({
      state: anything,
      problem: statusText,
      image: textUpTo(TEXT_BYTES_MAX),
      version: textUpTo(TEXT_BYTES_MAX),
      obstacle: optional(fields<ProxyObstacle>({ cause: statusText, advice: statusText, may_be_intended: anything })),
    }),
  ),
});

/**
 * A task's status. `withdrawn` means that the task must get no new connections, and `unheard` that it was lost with its
 * node or engine. Most other flags and numbers are details of its start and its health checks.
 */
const taskStatusRule = fields<TaskStatus>({
  timestamp: orEmpty(time),
  state: oneOf(AGENT_STATES),
  message: anything,
  err: anything,
  reason_code: shortName, // a newer agent may know more codes
  awaited_services: anything, // dropped by `truncateAgentTexts`
  warning: anything,
  container_status: optional(
    fields<ContainerStatus>({
      container_id: orEmpty(id),
      pid: nonNegative,
      exit_code: rule('a number', Number.isFinite),
    }),
  ),
  port_status: list(
    fields<PortConfig>({
      name: shortName,
      protocol: oneOf(['tcp', 'udp', 'sctp']),
      target_port: port,
      published_port: port,
      publish_mode: oneOf(['ingress', 'host']),
      host_ip: orEmpty(address),
    }),
    2 * limits.service_ports_max, // one for each address family
  ),
  withdrawn: anything,
  not_ready: anything,
  awaits_port: anything,
  listener: oneOf(['unknown', 'awaited', 'open', 'silent']),
  driver_volumes: list(statusText, limits.task_driver_volumes_max),
  written_volumes: list(statusText, limits.project_mounts_max),
  written_anonymous_volumes: list(
    fields<AnonymousMount>({
      name: rule('the name of an anonymous volume', isAnonymousName),
      target: statusText,
      content: optional(oneOf(ANONYMOUS_CONTENTS)),
    }),
    limits.task_anonymous_volumes_max,
  ),
  start_overrun: nonNegative,
  unconfirmed: anything,
  head_start: nonNegative,
  passed_quick_checks: anything,
  oom_kills: nonNegative,
  unheard: anything,
  final: anything,
});

const attachedContainersRule = combineChecks(
  rule(
    `${limits.node_attached_bytes_max} bytes at most in all`,
    (attached: readonly AttachedContainer[]) =>
      Buffer.byteLength(JSON.stringify(attached)) <= limits.node_attached_bytes_max,
  ),
  list(
    fields<AttachedContainer>({
      network_id: id,
      container_id: id,
      name: shortName,
      addresses: list(address, 2),
      mac: orEmpty(hardwareAddress),
      // Engines accept any alias. Only valid names are used.
      aliases: list(textUpTo(limits.node_attached_bytes_max), Infinity),
    }),
    Infinity,
  ),
);

/**
 * How much of the network state the agent already has from an earlier session. A manager trusts it only as far as it
 * agrees with the cluster store: see networks/node-networks.ts.
 */
const networkPositionRule = fields<NetworkPosition>({
  source: shortName,
  index: nonNegative,
  groups: anything,
  network_ids: anything,
});

const withinReportSize = rule(
  `${limits.network_report_bytes_max} bytes at most in all`,
  (report: NetworkReport) => Buffer.byteLength(JSON.stringify(report)) <= limits.network_report_bytes_max,
);

const agentMessageRule = fields<AgentMessage>({
  hello: optional(
    fields<AgentHello>({
      description: optional(descriptionRule),
      network_position: optional(networkPositionRule),
    }),
  ),
  heartbeat: anything,
  status_report: optional(
    fields<StatusReport>({
      sequence: nonNegative,
      updates: list(
        fields<TaskStatusUpdate>({ task_id: id, status: optional(taskStatusRule) }),
        limits.status_batch_max,
      ),
    }),
  ),
  description: optional(descriptionRule),
  network_ack: optional(fields<NetworkAck>({ sequence: nonNegative, err: anything })),
  attached: optional(fields<AttachedContainers>({ containers: attachedContainersRule })),
  network_report: optional(
    combineChecks(
      withinReportSize,
      fields<NetworkReport>({
        check_id: id,
        sequence: nonNegative,
        coded_facts: list(fields<NetworkFact>({ code: shortName, values: anything }), Infinity),
        notes: anything,
        paths: list(networkPathRule, limits.network_paths_probed_max),
        err: anything,
        listening_ports: optional(fields<ListeningPorts>({ ports: list(shortName, Infinity) })),
        listeners: list(
          fields<PortListener>({
            port: shortName,
            address: textUpTo(NAME_BYTES_MAX),
            program: textUpTo(NAME_BYTES_MAX),
          }),
          Infinity,
        ),
      }),
    ),
  ),
  farewell: optional(
    fields<Farewell>({ why: anything, returns: anything, leaves: anything, keeps_containers: anything }),
  ),
  withdrawal_request: anything,
  sample: optional(usageSampleRules),
  open_requests: optional(
    fields<OpenRequests>({
      task_ids: list(id, limits.session_queue_max),
      long_task_ids: list(id, limits.session_queue_max),
      cut_task_ids: list(id, limits.session_queue_max),
    }),
  ),
});

function combineChecks<T>(...checks: FieldCheck<T>[]): FieldCheck<T> {
  return (value, field) => {
    for (const check of checks) {
      const violation = check(value, field);
      if (violation) return violation;
    }
    return undefined;
  };
}

/** Returns the first field with an invalid value, or undefined. */
export const findInvalidAgentField = (agentMessage: AgentMessage): FieldViolation | undefined =>
  agentMessageRule(agentMessage, '');

/** Returns the error that ends the node's session. */
export const toInvalidFieldError = ({ field, value, expected }: FieldViolation): SwarmError =>
  swarmError('INVALID_FIELD', { field, value: formatForDisplay(value), expected });

/** Returns the message with its human-readable texts truncated. */
export function truncateAgentTexts(agentMessage: AgentMessage): AgentMessage {
  const truncate = (text: string): string => truncateToBytes(text, limits.status_text_bytes_max);
  if (agentMessage.status_report) {
    const updates = agentMessage.status_report.updates.map((update) => {
      const { status } = update;
      return status
        ? {
            ...update,
            status: {
              ...status,
              message: truncate(status.message),
              err: truncate(status.err),
              warning: truncate(status.warning),
              awaited_services: [],
            },
          }
        : update;
    });
    return { ...agentMessage, status_report: { ...agentMessage.status_report, updates } };
  }
  if (agentMessage.network_ack)
    return {
      ...agentMessage,
      network_ack: { ...agentMessage.network_ack, err: truncate(agentMessage.network_ack.err) },
    };
  if (agentMessage.farewell)
    return { ...agentMessage, farewell: { ...agentMessage.farewell, why: truncate(agentMessage.farewell.why) } };
  if (agentMessage.network_report)
    return {
      ...agentMessage,
      network_report: { ...agentMessage.network_report, err: truncate(agentMessage.network_report.err) },
    };
  return agentMessage;
}
